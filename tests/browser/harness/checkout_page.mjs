// Drives the checkout and the consignors' page. Their other actions are under chooseMore().

/** @typedef {import('playwright-core').Page} Page */

export const STATUS = '.party-payment > .form-status';
export const PAY = '.payment-form > .button-primary';

/** @type {(page: Page, selector: string) => import('playwright-core').Locator} */
const part = (page, selector) => page.locator(selector).filter({ visible: true });

/**
 * Does not wait for the bill.
 * @param {Page} page
 * @param {string | number} text a paddle, a name or an address
 */
export async function openBill(page, text) {
  await part(page, '[name="party"]').fill(String(text));
  await part(page, '[name="party"]').press('Enter');
}

/**
 * @param {Page} page
 * @param {string} method as in the API, or `saved_card`
 */
export async function chooseMethod(page, method) {
  const choice = part(page, '.method-choice');
  await choice.waitFor();
  const radio = choice.locator(`[value="${method}"]`);
  if (!await radio.isVisible()) await choice.getByRole('button').click();
  await radio.check();
}

/**
 * Leaves the focus in the field.
 * @param {Page} page
 * @param {string | number} amount
 */
export async function typeAmount(page, amount) {
  await part(page, PAY).waitFor();
  const field = part(page, '.payment-form [name="amount"]');
  if (await field.count() === 0) await part(page, '.payment-links > button').first().click();
  await field.fill(String(amount));
}

/**
 * @param {Page} page
 * @param {string | null} words of the line; null for the last payment
 * @param {string} action
 */
export async function chooseOnLine(page, words, action) {
  const menu = part(page, '.bill-line').filter({ hasText: words ?? '' }).last().locator('.menu');
  await menu.locator('summary').click();
  await menu.getByRole('button', { name: action }).click();
}

/**
 * @param {Page} page
 * @param {'collects' | 'prints'} name
 */
export async function switchOff(page, name) {
  await page.locator('.party-details > .fold').evaluateAll(
    (folds) => folds.forEach((fold) => { fold.open = true; }));
  await part(page, `[name="${name}"]`).uncheck();
}

/**
 * Reviews the open bills, and confirms.
 * @param {string} action the words of the dialog's button
 */
export async function settleOpenBills(desk, action) {
  await desk.press('Review');
  await desk.confirm(action);
}
