// The audit log: sign-ins, refusals and what operators did. The address contains the filter.

import { Loader } from '../../../connection/loader.js';
import { readAudit } from '../../../connection/reads.js';
import { formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { AUDIT_ROWS, AUDIT_ROWS_SEARCHED, TEXT_SHOWN } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { select, textInput } from '../../../parts/controls.js';
import { element, setText, timeElement } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { onSubmit } from '../../../parts/form.js';
import { hashOf } from '../../../parts/router.js';
import { dataText, Table } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';

const KINDS = { '': texts.operators.everything, refused: texts.operators.refusals };
const REFUSED_FROM = 400;

// Methods and paths of the API in words. The first group is the text's `id`, the second its `item`.
const ACTIONS = [
  [/^new_address $/, texts.operators.didUseAddress],
  [/^(POST \/api\/sign_in|GET \/api\/sign_in\/provider\/callback)$/, texts.operators.didSignIn],
  [/^POST \/api\/sign_out$/, texts.operators.didSignOut],
  [/^POST \/api\/accounts\/(\d+)\/sign_out$/, texts.operators.didSignAccountOut],
  [/^DELETE \/api\/sessions\/.*$/, texts.operators.didEndSession],
  [/^POST \/api\/accounts$/, texts.operators.didMakeAccounts],
  [/^PATCH \/api\/accounts\/(\d+)$/, texts.operators.didChangeAccount],
  [/^DELETE \/api\/accounts\/(\d+)$/, texts.operators.didDeleteAccount],
  [/^POST \/api\/links$/, texts.operators.didMakeLink],
  [/^DELETE \/api\/links\/.*$/, texts.operators.didRevokeLink],
  [/^POST \/api\/tokens$/, texts.operators.didMakeToken],
  [/^DELETE \/api\/tokens\/.*$/, texts.operators.didRevokeToken],
  [/^POST \/api\/auctions$/, texts.operators.didCreate],
  [/^PATCH \/api\/auctions\/(\d+)$/, texts.operators.didChange],
  [/^POST \/api\/auctions\/(\d+)\/(?:bid|bids\/bulk)$/, texts.operators.didBid],
  [/^POST \/api\/auctions\/(\d+)\/buy_now$/, texts.operators.didBuy],
  [/^POST \/api\/auctions\/(\d+)\/close$/, texts.operators.didClose],
  [/^POST \/api\/auctions\/(\d+)\/cancel$/, texts.operators.didCancel],
  [/^POST \/api\/auctions\/(\d+)\/retract$/, texts.operators.didRetract],
  [/^POST \/api\/auctions\/(\d+)\/offer$/, texts.operators.didOffer],
  [/^POST \/api\/auctions\/(\d+)\/copies$/, texts.operators.didCopy],
  [/^PATCH \/api\/sales\/(\d+)\/guests$/, texts.operators.didChangeGuests],
  [/^POST \/api\/auctions\/(\d+)\/corrections$/, texts.operators.didCorrect],
  [/^POST \/api\/sales$/, texts.operators.didCreateSale],
  [/^PATCH \/api\/sales\/(\d+)$/, texts.operators.didChangeSale],
  [/^DELETE \/api\/sales\/(\d+)$/, texts.operators.didDiscardSale],
  [/^POST \/api\/sales\/(\d+)\/(?:open|resume)$/, texts.operators.didOpenSale],
  [/^POST \/api\/sales\/(\d+)\/pause$/, texts.operators.didPauseSale],
  [/^POST \/api\/sales\/(\d+)\/close$/, texts.operators.didCloseSale],
  [/^POST \/api\/sales\/(\d+)\/end_timed_lots$/, texts.operators.didEndTimedLots],
  [/^DELETE \/api\/sales\/(\d+)\/lots\/\d+$/, texts.operators.didRemoveLot],
  [/^POST \/api\/sales\/(\d+)\/items$/, texts.operators.didCreateItem],
  [/^PATCH \/api\/sales\/(\d+)\/items\/(\d+)$/, texts.operators.didChangeItem],
  [/^DELETE \/api\/sales\/(\d+)\/items\/(\d+)$/, texts.operators.didDeleteItem],
  [/^POST \/api\/sales\/(\d+)\/items\/\d+\/orders$/, texts.operators.didOrder],
  [/^DELETE \/api\/sales\/(\d+)\/items\/\d+\/orders\/\d+$/, texts.operators.didVoidOrder],
  [/^POST \/api\/sales\/(\d+)\/invoices\/(?:.*\/)?issue$/, texts.operators.didIssue],
  [/^POST \/api\/sales\/(\d+)\/.*\/(?:payments|payouts)$/, texts.operators.didRecordPayment],
  [/^POST \/api\/sales\/(\d+)\/payments\/\d+\/undo$/, texts.operators.didUndoPayment],
  [/^POST \/api\/sales\/(\d+)\/.*\/checkout$/, texts.operators.didOpenCardPage],
  [/^POST \/api\/sales\/(\d+)\/.*\/checkout\/check$/, texts.operators.didCheckCard],
  [/^POST \/api\/sales\/(\d+)\/.*\/refunds$/, texts.operators.didRefundCard],
  [/^POST \/api\/sales\/(\d+)\/.*\/refunds\/give_up$/, texts.operators.didGiveUpRefund],
  [/^POST \/api\/sales\/(\d+)\/.*\/refunds\/decide$/, texts.operators.didDecideRefund],
  [/^POST \/api\/sales\/(\d+)\/charges$/, texts.charging.didCharge],
  [/^POST \/api\/sales\/(\d+)\/charges\/give_up$/, texts.charging.didGiveUp],
  [/^PUT \/api\/sales\/(\d+)\/card_consent$/, texts.charging.didConsent],
  [/^POST \/api\/me\/card$/, texts.charging.didSave],
  [/^POST \/api\/me\/card\/check$/, texts.charging.didCheck],
  [/^DELETE \/api\/me\/card$/, texts.charging.didRemove],
  [/^POST \/api\/cards\/confirm_restore$/, texts.charging.confirmRestore],
  [/^POST \/api\/restore\/confirm$/, texts.restore.confirm],
  [/^POST \/api\/cards\/test$/, texts.operators.didTestCards],
  [/^(?:POST|PUT|PATCH|DELETE) \/api\/sales\/(\d+)\/(?:invoices|statements)\/.*$/,
    texts.operators.didChangeInvoice],
  [/^PUT \/api\/accounts\/(\d+)\/address$/, texts.operators.didChangeAccount],
  [/^PUT \/api\/accounts\/(\d+)\/email$/, texts.emails.didSet],
  [/^POST \/api\/settlement$/, texts.receipts.actSettled],
  [/^POST \/api\/settlement\/reminders$/, texts.settlement.remind],
  [/^POST \/api\/outbox\/retry$/, texts.operators.didRetryMails],
  [/^POST \/api\/mails\/test$/, texts.mails.test],
  [/^POST \/api\/images$/, texts.operators.didUpload],
  [/^DELETE \/api\/images\/.*$/, texts.operators.didRemoveImage],
  [/^PUT \/api\/house$/, texts.operators.didChangeHouse],
  [/^\w+ \/api\/webhooks.*$/, texts.operators.didChangeWebhooks],
];

export class AuditPage {
  #requestDraw;
  #account = new Field(texts.operators.account, textInput('account', { inputMode: 'numeric' }),
    texts.operators.accountHint);
  #kind = new Field(texts.operators.show, select('kind', KINDS));
  #status = element('p', { className: 'table-status', role: 'status' });
  #table = new Table(texts.operators.audit, [
    { name: texts.operators.time }, { name: texts.operators.account },
    { name: texts.operators.action, isHeader: true }, { name: texts.operators.answer },
    { name: texts.operators.address },
  ]);
  #older = button(texts.operators.older, () => this.#loader.follow());
  #rows = [];
  #next = null;
  #round = 0;
  #changed = false;
  #loader = new Loader(() => this.#read(), { readsOnce: true, onData: (page) => this.#add(page) });

  constructor({ identity }, requestDraw) {
    this.#requestDraw = requestDraw;
    const filters = element('form', { className: 'filters', noValidate: true },
      this.#account.root, this.#kind.root);
    filters.addEventListener('change', () => this.#filter());
    onSubmit(filters, () => this.#filter());
    this.root = element('div', { className: 'view sheet' }, filters, this.#status,
      this.#table.root, element('div', { className: 'table-end' }, this.#older));
  }

  open({ query }) {
    const kind = query.get('show') ?? '';
    this.#account.control.value = query.get('account') ?? '';
    this.#kind.control.value = Object.hasOwn(KINDS, kind) ? kind : '';
    this.#rows = [];
    this.#next = null;
    this.#round += 1;
    this.#changed = true;
    setText(this.#status, '');
    this.#loader.start();
  }

  draw({ people }) {
    if (!this.#changed && !people) return;
    this.#changed = false;
    this.#table.show(this.#rows.map((row, i) => this.#rowOf(`${this.#round} ${i}`, row)));
    this.#older.hidden = this.#next === null;
  }

  #filter() {
    const account = this.#account.value.trim().replace(/^#/, '');
    const isNumber = /^\d{0,19}$/.test(account);
    if (!this.#account.showProblem(isNumber ? null : texts.operators.accountWanted)) return;
    location.hash = hashOf(['operators', 'audit'], { account, show: this.#kind.value });
  }

  async #read() {
    const refusals = this.#kind.value === 'refused';
    const { rows, next } = await readAudit({
      account: this.#account.value, after: this.#next,
      limit: refusals ? AUDIT_ROWS_SEARCHED : AUDIT_ROWS,
    });
    return { rows: rows.filter(({ status }) => !refusals || status >= REFUSED_FROM), next };
  }

  #add({ rows, next }) {
    this.#rows.push(...rows);
    this.#next = next;
    setText(this.#status, this.#rows.length === 0
      ? texts.operators.nothing : texts.operators.newestFirst);
    this.#changed = true;
    this.#requestDraw();
  }

  #rowOf(key, { time, account, address, action, target, status, count, change }) {
    const text = (value) => shortened(String(value ?? ''), TEXT_SHOWN);
    const request = `${action} ${target}`;
    const [pattern, words] = ACTIONS.find(([known]) => known.test(request)) ?? [/^/, request];
    const [, id, item] = pattern.exec(request);
    const what = text(typeof words === 'string' ? words : words({ id, item }));
    return this.#table.row(key, [
      timeElement(time),
      account === null ? '–' : dataText(text(displayName(`#${account}`))),
      [dataText(count > 1 ? texts.operators.times({ action: what, count: formatWhole(count) })
        : what),
        changeOf(change ?? {})],
      status < REFUSED_FROM ? String(status)
        : element('span', { className: 'state', textContent: String(status) }),
      dataText(text(address)),
    ], status < REFUSED_FROM ? '' : 'bad');
  }
}

/**
 * The values of a request. Long ones, such as a list of guests, are shown whole on request.
 * @param {Record<string, unknown>} change
 */
function changeOf(change) {
  const values = Object.entries(change).map(([name, value]) => (
    `${name}: ${value instanceof Object ? JSON.stringify(value) : value ?? '–'}`));
  const whole = values.join(', ');
  const textContent = values.map((value) => shortened(value, TEXT_SHOWN)).join(', ');
  const className = 'audit-change label data';
  return textContent === whole ? element('span', { className, textContent })
    : element('details', { className }, element('summary', { textContent }), whole);
}
