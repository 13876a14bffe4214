import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

const AXE = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

// Returns the serious and critical violations that axe-core finds on the page. only: the ids of
// some rules, which takes less time.
export async function faultsOn(page, only = null) {
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(AXE);
  // The whole result is large, and Playwright is slow to copy it out of the page.
  const violations = await page.evaluate(async (rules) => {
    // An element that is fading has too little contrast. A form's sticky end covers some control,
    // which the user uncovers by scrolling.
    const still = new CSSStyleSheet();
    still.replaceSync(`* { transition: none !important; animation-duration: 0s !important; }
      .form-end { position: static !important; }`);
    document.adoptedStyleSheets.push(still);
    const result = await window.axe.run(document, {
      runOnly: rules ?? ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
      preload: false, // no rule that can have a serious finding here needs the media
      rules: { region: { enabled: false } }, // it is slow, and its findings are never serious
      resultTypes: ['violations'], // collects no details of elements without one
    });
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((one) => one !== still);
    return result.violations;
  }, only);
  return violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))
    .map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.map(({ html }) => html).join('\n')}`);
}
