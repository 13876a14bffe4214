// The statements of consignors. Operators pay them out, and can give one an own commission.

import { changePaper } from '../../connection/staff_requests.js';
import { button, check } from '../../parts/controls.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { TiersField } from '../../parts/percent_field.js';
import { texts } from '../../texts/staff_texts.js';
import { partyWords, proceedsTable } from '../settlement/bill_tables.js';
import { printPapers, statementPage } from '../settlement/papers.js';
import { PartyPage } from './party_page.js';

/** @extends {PartyPage<Statement>} */
export class ConsignorsPage extends PartyPage {
  /** @param {Model} model */
  constructor(model) {
    const prints = check('prints', texts.checkout.printStatement, true);
    const pages = (/** @type {Statement} */ statement) => [statementPage(statement, model)];
    super(model, {
      page: 'consignors', list: 'statements', title: texts.checkout.consignors,
      party: texts.checkout.consignor, none: texts.checkout.noConsignors,
      reverse: texts.checkout.takeBack, mayPay: () => model.identity.isOperator,
      options: [prints], pages,
      finish: async (statement) => {
        if (prints.control.checked) await printPapers(pages(statement));
      },
      details: (statement) => [proceedsTable(statement)],
      actions: (statement, path) => [
        statement.lots.length === 0 ? ''
          : button(texts.operators.print, () => printPapers(pages(statement))),
        model.identity.isOperator ? this.panel.dialogButton(texts.checkout.ownFees, 'fees',
          () => askForCommission(statement, path)) : '',
      ],
    });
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
