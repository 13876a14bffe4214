// The statements of consignors. Operators pay them out, and enter advances, charges and fees.

import { changePaper } from '../../../connection/staff_requests.js';
import { check } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { keyed } from '../../../parts/keyed_list.js';
import { TiersField } from '../../../parts/percent_field.js';
import { texts } from '../../../texts/staff_texts.js';
import { partyWords, proceedsTable } from '../../common/bill/bill_tables.js';
import { printPapers, statementPage } from '../../common/bill/papers.js';
import { issueDue } from './bill/issuing.js';
import { askForLine, removeButton } from './bill/line_dialogs.js';
import { consignorNotes, payoutDoubts } from './bill/party_notes.js';
import { PartyPage } from './party_page.js';
import { askForAdvance, askToTakeBack } from './bill/payment_dialogs.js';

/** @extends {PartyPage<Statement>} */
export class ConsignorsPage extends PartyPage {
  /** @param {Model} model */
  constructor(model) {
    const prints = check('prints', texts.checkout.printStatement, true);
    const pages = (/** @type {Statement} */ statement) => [statementPage(statement, model)];
    super(model, {
      page: 'consignors', list: 'statements', title: texts.checkout.consignors,
      party: texts.checkout.consignor, none: texts.checkout.noConsignors,
      issueAll: texts.checkout.issueStatements, mayPay: () => model.identity.isOperator,
      progress: texts.checkout.progressOfPayouts, overpaid: texts.work.owingConsignors,
      methods: ['cash', 'transfer', 'cheque', 'card', 'other'],
      options: [prints], pages, notes: consignorNotes, doubts: payoutDoubts,
      filters: { pay: [texts.checkout.toPayOut, ({ balance }) => balance !== 0] },
      usesOfExcess: () => [],
      finish: async ([{ paper: statement, path }], _, onRetry) => {
        if (!prints.control.checked) return;
        await printPapers(pages(await issueDue(statement, path, onRetry)));
      },
      lines: (statement, path) => [keyed('proceeds', element('li', {}, proceedsTable(statement,
        (line) => (model.identity.isOperator
          ? [' ', removeButton(this.panel, statement, line, path, 'link-button')] : []))))],
      foot: () => [],
      actions: (statement, path) => (
        model.identity.isOperator ? this.#actions(statement, path) : []),
    });
  }

  /**
   * @param {Statement} statement
   * @param {string} path
   */
  #actions(statement, path) {
    const { panel } = this;
    return [
      panel.dialogButton(texts.checkout.ownFees, 'fees', () => askForCommission(statement, path)),
      panel.dialogButton(texts.checkout.addCharge, 'line',
        () => askForLine(statement, path, statement.tax_percent > 0)),
      panel.paymentButton(texts.checkout.advance, 'advance', askForAdvance),
      statement.paid > 0 ? panel.paymentButton(texts.checkout.takeBack, 'back', askToTakeBack) : '',
    ];
  }
}

/**
 * @param {Statement} statement
 * @param {string} path
 */
function askForCommission(statement, path) {
  const { currency, has_own_commission: hasOwn, commission_tiers: tiers } = statement;
  const field = new TiersField(texts.fees.commission, 'commission', texts.checkout.ownFeesHint);
  const own = tiers.length === 0 ? [{ percent: 0 }] : tiers;
  field.show(hasOwn ? own : [], currency);
  return askAndSend({
    title: texts.checkout.ownFees, action: texts.account.save,
    content: [partyWords(statement), field.root],
    read: () => field.read(currency) ?? null,
    send: (given, onRetry) => (
      changePaper('PATCH', path, { commission: given.length === 0 ? null : given }, onRetry)),
  });
}
