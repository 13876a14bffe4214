// Shows each shared part in each of its states, for people who change the design. The address is
// #/components. All data is fixed, since a test compares the page with stored images.

import { formatMoney } from '../../../format/locale.js';
import { confirmationForm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { LotImage } from '../../../parts/lot_image.js';
import { Badge } from '../../../parts/standing.js';
import { StandingStrip } from '../../../parts/standing_strip.js';
import { Table } from '../../../parts/table.js';
import { readAuction } from '../../../state/auction.js';
import { STANDINGS } from '../../../state/standings.js';
import { AuctionPrice, AuctionTime } from '../../common/lots/auction_facts.js';
import { Notice } from '../../common/notices.js';

const NOW = 1_767_225_600;
const CLOCK = { now: () => NOW };
const HASH = '0'.repeat(64);

export class ComponentsPage {
  title = 'Components';

  constructor() {
    this.root = element('div', { className: 'view' },
      element('h2', { className: 'page-title', textContent: 'Components' }),
      section('Text', ...texts()),
      section('Buttons', row(...buttons())),
      section('Choices', choices()),
      section('Fields', grid(...fields())),
      section('Requests', ...['waiting', 'done', 'refused'].map(request)),
      section('Where the visitor stands', ...STANDINGS.flatMap(standing)),
      section('Price and time', grid(...[90_000, 5_000, 200, 8.4, 0].map(priceAndTime))),
      section('Pictures', grid(...images())),
      section('Notices', grid(...['outbid', 'won', 'extended'].map(notice))),
      section('Dialogs', grid(dialog(false), dialog(true))),
      section('Tables', table()));
  }
}

function section(title, ...nodes) {
  return element('section', { className: 'panel stack samples' },
    element('h3', { textContent: title }), ...nodes);
}

function row(...nodes) {
  return element('div', { className: 'row' }, ...nodes);
}

function grid(...nodes) {
  return element('div', { className: 'samples-grid' }, ...nodes);
}

function lot(fields = {}) {
  return readAuction({
    id: '12', name: 'Brass ship’s clock', description: 'Runs, and strikes the watches.',
    starting_bid: 210, current_bid: 1_301.5, highest_bidder: 'Ken', bid_count: 2, status: 'OPEN',
    closing_time: NOW + 5_000, duration_seconds: 90_000, ...fields,
  });
}

function texts() {
  return [
    element('p', {}, 'Text with ', element('a', { href: '#/components', textContent: 'a link' }),
      ' and an amount: ', element('span', { className: 'amount', textContent: formatMoney(1250) })),
    element('p', { className: 'label', textContent: 'A label' }),
    element('p', { className: 'note', textContent: 'A note that explains something.' }),
    element('p', { className: 'empty', textContent: 'Nothing is here yet.' }),
  ];
}

function buttons() {
  const button = (textContent, kind = '', properties = {}) => element('button', {
    className: `button ${kind}`, type: 'button', textContent, ...properties,
  });
  return [
    button('Bid', 'button-primary'), button('Cancel'), button('Close the lot', 'button-danger'),
    button('Share', 'button-quiet'), button('Not possible', '', { disabled: true }),
    button('Bid', 'button-primary', { disabled: true }),
  ];
}

function choices() {
  return element('fieldset', { className: 'choices' },
    element('legend', { className: 'visually-hidden', textContent: 'Show' }),
    ...['All', 'Open', 'Finished'].map((textContent, i) => element('span', { className: 'choice' },
      element('input', { type: 'radio', name: 'sample', id: `sample-${i}`, checked: i === 0 }),
      element('label', { htmlFor: `sample-${i}`, textContent }))));
}

function fields() {
  const wrong = new Field('Starting bid', element('input', { name: 'amount', value: '1.x' }));
  wrong.showProblem('Write an amount, as in 12.50.');
  return [
    new Field('Name', element('input', { name: 'name' }), 'Others see it.').root,
    wrong.root,
    new Field('Category', element('select', { name: 'category' },
      element('option', { textContent: 'Furniture' }))).root,
    new Field('Description', element('textarea', { name: 'description', rows: 3 })).root,
  ];
}

function request(outcome) {
  const form = element('form', {}, statusLine());
  const words = { waiting: 'Sending…', done: 'Your bid leads.', refused: 'Too low: bid more.' };
  new FormStatus(form).show(words[outcome], outcome);
  return form;
}

function standing(name) {
  const standings = { of: () => name };
  const badge = new Badge(standings);
  const strip = new StandingStrip(standings);
  const status = name === 'won' || name === 'lost' ? 'ENDED' : 'OPEN';
  for (const part of [badge, strip]) part.draw(lot({ status }));
  return [badge.root, strip.root];
}

function priceAndTime(remaining) {
  const price = new AuctionPrice(CLOCK);
  const time = new AuctionTime(CLOCK);
  for (const part of [price, time]) part.draw(lot({ closing_time: NOW + remaining }));
  return element('div', {},
    element('div', { className: 'card-facts' }, price.root, time.root));
}

function images() {
  return [[{ small: HASH, large: HASH }], []].map((images) => {
    const image = new LotImage({ sizes: '18rem', isFirst: true });
    image.draw({ name: 'Brass ship’s clock', images });
    return image.root;
  });
}

function notice(kind) {
  return new Notice(kind, lot(), 'Now $1,301.50 by Ken.', () => {}).root;
}

function dialog(danger) {
  const { form } = confirmationForm({
    title: 'Close the lot?', body: element('p', { textContent: 'It cannot be opened again.' }),
    action: 'Close the lot', danger,
  });
  return element('div', { className: 'dialog' }, form);
}

function table() {
  const shown = new Table('Bids', [
    { name: 'Lot', isHeader: true }, { name: 'Bidder' }, { name: 'Bid', isNumber: true },
  ]);
  shown.show([shown.row(1, ['Brass ship’s clock', 'Ken', formatMoney(1_301.5)]),
    shown.row(2, ['Enamel coffee pot', 'Priya', formatMoney(14)])]);
  return shown.root;
}
