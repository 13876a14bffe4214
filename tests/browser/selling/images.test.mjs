// The pictures of a lot, from the seller's files to the server.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';

import { expectCount, expectEqual, expectText, SLOWNESS } from '../harness/expect.mjs';
import { noteFigure } from '../harness/figures.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { fillCatalogue } from '../houses/catalogue.mjs';

const { scenario, browser } = scenarios();

const CATALOGUE = new URL('../../../evaluation/catalogue/', import.meta.url);
const vase = await readFile(new URL('celadon-vase-480.webp', CATALOGUE));
const picture = (name, buffer = vase) => ({ name, mimeType: 'image/webp', buffer });

const tiles = (dashboard, state) => dashboard.createForm.locator(
  state === undefined ? '.image-tile' : `.image-tile[data-state="${state}"]`);
const choose = (dashboard, ...files) => (
  dashboard.createForm.getByLabel('Choose pictures').setInputFiles(files));

// Draws a photograph in the browser, with noise, so that its file is large. The page has it as
// window.photograph.
function drawPhotograph(dashboard, size) {
  return dashboard.page.evaluate(async ({ width, height, quality }) => {
    const tile = new ImageData(1_000, 1_000);
    let seed = 1;
    for (let i = 0; i < tile.data.length; i += 1) {
      seed = (seed * 48_271) % 2_147_483_647;
      tile.data[i] = i % 4 === 3 ? 255 : 96 + (seed % 64);
    }
    const canvas = new OffscreenCanvas(width, height);
    const context = canvas.getContext('2d');
    for (let x = 0; x < width; x += 1_000) {
      for (let y = 0; y < height; y += 1_000) context.putImageData(tile, x, y);
    }
    const blob = await canvas.convertToBlob({ type: 'image/jpeg', quality });
    window.photograph = new File([blob], 'photograph.jpg', { type: blob.type });
    return blob.size;
  }, size);
}

async function photograph(dashboard, size) {
  await drawPhotograph(dashboard, size);
  return Buffer.from(await dashboard.page.evaluate(async () => (
    [...new Uint8Array(await window.photograph.arrayBuffer())])));
}

// Adds EXIF data after the first marker: rotated by 90 degrees, taken by "Mira’s phone".
function withExif(jpeg) {
  const model = Buffer.from('Miras phone\0');
  const exif = Buffer.alloc(6 + 8 + 2 + 2 * 12 + 4);
  exif.write('Exif\0\0', 0, 'latin1');
  exif.write('MM\0*\0\0\0\x08\0\x02', 6, 'latin1');
  exif.writeUInt16BE(0x0110, 16); // model: text at the end
  exif.writeUInt16BE(2, 18);
  exif.writeUInt32BE(model.length, 20);
  exif.writeUInt32BE(exif.length - 6, 24);
  exif.writeUInt16BE(0x0112, 28); // orientation
  exif.writeUInt16BE(3, 30);
  exif.writeUInt32BE(1, 32);
  exif.writeUInt16BE(6, 36);
  const head = Buffer.from([0xff, 0xe1, 0, 0]);
  head.writeUInt16BE(2 + exif.length + model.length, 2);
  return Buffer.concat([jpeg.subarray(0, 2), head, exif, model, jpeg.subarray(2)]);
}

scenario('a photograph of 8 MB is uploaded in two small files',
  async (dashboard) => {
    await dashboard.go('#/sell');
    await expectCount(dashboard.createForm, 1);
    const size = await drawPhotograph(dashboard, { width: 6_000, height: 4_000, quality: 0.87 });
    assert.ok(size > 7e6 && size < 12e6, `${size}`);
    // The time of the processors, so that other tests do not count.
    const session = await browser().newBrowserCDPSession();
    const seconds = async () => (await session.send('SystemInfo.getProcessInfo')).processInfo
      .reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    const before = await seconds();
    await dashboard.createForm.getByLabel('Choose pictures').evaluate((input) => {
      const chosen = new DataTransfer();
      chosen.items.add(window.photograph);
      input.files = chosen.files;
      input.dispatchEvent(new Event('change'));
    });
    await expectCount(tiles(dashboard, 'done'), 1, 40_000 * SLOWNESS);
    const spent = await seconds() - before;
    await session.detach();
    noteFigure('CPU of the browser for a photograph of 8 MB', spent, 's', 2);
    const [image] = await dashboard.page.evaluate(() => (
      JSON.parse(sessionStorage.getItem('gavel.drafts')).drafts[0][1].changes.images.value));
    for (const [name, most] of [['large', 400_000], ['small', 60_000]]) {
      const file = await fetch(`${dashboard.origin}/api/images/${image[name]}`);
      assert.equal(file.headers.get('Content-Type'), 'image/webp');
      assert.ok((await file.arrayBuffer()).byteLength < most, name);
    }
  });

scenario('pictures are upright and have no metadata', async (dashboard, gavel) => {
  const jpeg = withExif(await photograph(dashboard, { width: 2_000, height: 1_000, quality: 0.5 }));
  await dashboard.go('#/sell');
  await choose(dashboard, { name: 'phone.jpg', mimeType: 'image/jpeg', buffer: jpeg });
  await expectCount(tiles(dashboard, 'done'), 1);
  await dashboard.create({ name: 'Upright', startingBid: '5' });
  await expectText(dashboard.statusOf(dashboard.createForm), '“Upright” is open for bids.');
  const { images } = (await gavel.auctions()).find(({ name }) => name === 'Upright');
  assert.equal(images.length, 1);
  for (const [size, expected] of [['large', [800, 1_600]], ['small', [240, 480]]]) {
    const path = `api/images/${images[0][size]}`;
    const shown = await dashboard.page.evaluate(async (src) => {
      const image = new Image();
      image.src = src;
      await image.decode();
      return [image.naturalWidth, image.naturalHeight];
    }, path);
    assert.deepEqual(shown, expected);
    const file = Buffer.from(await (await fetch(dashboard.origin + '/' + path)).arrayBuffer());
    assert.ok(!file.includes('Exif') && !file.includes('Miras'));
  }
});

scenario('the seller puts pictures into order and removes them with the keyboard',
  async (dashboard, gavel) => {
    const files = [];
    for (const width of [100, 200, 300]) {
      const buffer = await photograph(dashboard, { width, height: 100, quality: 0.5 });
      files.push(picture(`${width}.jpg`, buffer));
    }
    await dashboard.go('#/sell');
    await choose(dashboard, ...files);
    await expectCount(tiles(dashboard, 'done'), 3);
    const widths = () => tiles(dashboard).locator('canvas').evaluateAll(
      (all) => all.map(({ width }) => width));
    await expectEqual(widths, [100, 200, 300]);
    const { createForm: form, page } = dashboard;
    await form.getByRole('button', { name: 'Move picture 3 forward' }).focus();
    await page.keyboard.press('Enter');
    await page.keyboard.press('Enter'); // the focus stays on the picture
    await expectEqual(widths, [300, 100, 200]);
    await form.getByRole('button', { name: 'Remove picture 2' }).focus();
    await page.keyboard.press('Enter');
    await expectEqual(widths, [300, 200]);
    await tiles(dashboard).nth(1).dragTo(tiles(dashboard).nth(0));
    await expectEqual(widths, [200, 300]);
    await page.reload();
    await expectCount(tiles(dashboard, 'done'), 2);
    await dashboard.create({ name: 'In order', startingBid: '5' });
    await expectText(dashboard.statusOf(form), '“In order” is open for bids.');
    const lot = (await gavel.auctions()).find(({ name }) => name === 'In order');
    const shown = await Promise.all(lot.images.map(({ small }) => page.evaluate(async (src) => {
      const image = new Image();
      image.src = src;
      await image.decode();
      return image.naturalWidth;
    }, `api/images/${small}`)));
    assert.deepEqual(shown, [200, 300]);
  });

scenario('a file that is no picture gives a message, and a lot has at most eight pictures',
  async (dashboard) => {
    await dashboard.go('#/sell');
    const heic = Buffer.from('\0\0\0\x18ftypheic\0\0\0\0mif1heic', 'latin1');
    await choose(dashboard, picture('IMG_1.heic', heic), picture('cut.webp', vase.subarray(0, 99)));
    await expectText(tiles(dashboard, 'failed').first(), /cannot read HEIC pictures/);
    await expectText(tiles(dashboard, 'failed').last(), /damaged, or it is not a picture/);
    await dashboard.create({ name: 'Half', startingBid: '5' });
    await expectText(dashboard.createForm.getByRole('alert'),
      'A picture is missing: try it again, or remove it.');
    for (let i = 0; i < 2; i += 1) {
      await dashboard.createForm.getByRole('button', { name: 'Remove picture 1' }).click();
    }
    await choose(dashboard, ...Array.from({ length: 9 }, (_, i) => picture(`${i}.webp`)));
    await expectText(dashboard.createForm.getByRole('alert'), 'A lot has at most 8 pictures.');
    await expectCount(tiles(dashboard, 'done'), 8);
    await expectCount(dashboard.createForm.locator('.image-add:visible'), 0);
  });

scenario('an SVG file becomes a picture, and a light one gets a dark ground',
  async (dashboard) => {
    const bar = (fill) => `<rect x="20" y="20" width="200" height="40" fill="${fill}"/>`;
    const svg = (attributes, content) => Buffer.from(`<?xml version="1.0"?><!-- <svg> -->
      <svg ${attributes}>${content}</svg>`);
    const sized = 'xmlns="http://www.w3.org/2000/svg" width="240" height="80"';
    const whitePng = Buffer.from(await dashboard.page.evaluate(async () => {
      const canvas = new OffscreenCanvas(240, 80);
      Object.assign(canvas.getContext('2d'), { fillStyle: 'white' }).fillRect(20, 20, 200, 40);
      return [...new Uint8Array(await (await canvas.convertToBlob()).arrayBuffer())];
    }));
    // Each file with its proportion, and the brightness of its corner and its centre.
    const files = [
      [svg(sized, `${bar('black')}<script>alert(1)</script>`), '3 light dark'],
      [svg('viewBox="0,0,240,80" width="100%"', `<style>rect{fill:#000}</style>${bar('white')}`),
        '3 light dark'],
      [svg('', bar('black')), '4 light dark'], // cut to the bar, with a margin
      [svg(sized, bar('#f4f0e0')), '3 dark light'],
      [svg(sized, `<rect width="240" height="80" rx="30" fill="white"/>${bar('black')}`),
        '3 light dark'],
      [whitePng, '3 dark light'],
    ];
    await dashboard.go('#/sell');
    await choose(dashboard, ...[...files.map(([file]) => file), svg(sized, '<g>'), svg(sized, '')]
      .map((buffer) => ({ name: 'logo', mimeType: 'application/octet-stream', buffer })));
    await expectCount(tiles(dashboard, 'done'), files.length, 20_000 * SLOWNESS);
    await expectCount(tiles(dashboard, 'failed').getByText('SVG file is damaged or empty'), 2);
    const images = await dashboard.page.evaluate(() => (
      JSON.parse(sessionStorage.getItem('gavel.drafts')).drafts[0][1].changes.images.value));
    for (const [i, { small }] of images.entries()) {
      const seen = await dashboard.page.evaluate(async (path) => {
        const file = await (await fetch(path)).blob();
        const bitmap = await createImageBitmap(file);
        const { width, height } = bitmap;
        const context = new OffscreenCanvas(width, height)
          .getContext('2d', { willReadFrequently: true });
        context.drawImage(bitmap, 0, 0);
        const at = (x, y) => (context.getImageData(x, y, 1, 1).data[1] < 99 ? 'dark' : 'light');
        return [file.type, Math.round(width / height), at(0, 0), at(width / 2, height / 2)];
      }, `api/images/${small}`);
      assert.equal(seen.join(' '), `image/webp ${files[i][1]}`, `file ${i}`);
    }
  });

scenario('an SVG file is refused only if words that it draws are not UTF-8', async (dashboard) => {
  await dashboard.go('#/sell');
  await choose(dashboard, ...['<!-- Grün -->', '<text y="20">Grün</text>'].map((content) => ({
    name: 'logo.svg', mimeType: 'image/svg+xml',
    buffer: Buffer.from(`<svg viewBox="0 0 90 30"><rect width="9" height="9"/>${content}</svg>`,
      'latin1'),
  })));
  await expectCount(tiles(dashboard, 'done'), 1, 20_000 * SLOWNESS);
  await expectCount(tiles(dashboard, 'failed').getByText('not in UTF-8'), 1);
});

scenario('a picture that was not uploaded can be sent again', async (dashboard) => {
  let isBroken = true;
  await dashboard.page.route('**/api/images', (route) => (
    isBroken ? route.abort('failed') : route.continue()));
  await dashboard.go('#/sell');
  await choose(dashboard, picture('vase.webp'));
  await expectCount(tiles(dashboard, 'failed'), 1);
  isBroken = false;
  await tiles(dashboard).getByRole('button', { name: 'Try now' }).click();
  await expectCount(tiles(dashboard, 'done'), 1);
  dashboard.problems.length = 0; // Chromium logs the failed request
});

scenario('a phone with dense pixels loads the small picture in the list', async (dashboard, gavel) => {
  const { ids } = await fillCatalogue(gavel.dashboardUrl, { count: 1, pictured: true });
  const { auction } = await (await fetch(`${gavel.dashboardUrl}api/auctions/${ids[0]}`)).json();
  const { small } = auction.images[0];
  const image = dashboard.page.locator(`img[srcset*="${small}"]`).first();
  await image.scrollIntoViewIfNeeded();
  const loaded = await image.evaluate(async (one) => {
    await one.decode();
    return one.currentSrc;
  });
  assert.ok(loaded.endsWith(small), loaded);
}, { viewport: { width: 390, height: 844 }, contextOptions: { deviceScaleFactor: 3 } });
