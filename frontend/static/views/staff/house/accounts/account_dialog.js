// The dialog in which an operator or a clerk changes an account.

import { read } from '../../../../connection/requests.js';
import { updateIdentity } from '../../../../connection/session.js';
import { write } from '../../../../connection/writes.js';
import { formatForField } from '../../../../format/amounts.js';
import { button, submitButton } from '../../../../parts/button.js';
import { confirm, dialogOf, opened } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { onSubmit } from '../../../../parts/form.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { qrCode } from '../../../../parts/qr_code.js';
import { nameProblem } from '../../../../state/identity.js';
import { labelOf, ownPaddleOf, paddleProblem, wordsOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { offerToVoidBids } from '../../lots/corrections/open_bids.js';
import { FormEdits } from '../../frame/forms/form_edits.js';
import { confirmDeletion } from './deletion_question.js';
import { askToMerge, mayMerge } from './merge_dialog.js';
import { LimitField, RoleField } from '../../guests/fields/account_fields.js';
import { EmailFields } from '../../guests/fields/email_fields.js';

// account: as the server lists it. accounts: all, with their paddles in the chosen sale. Resolves
// when the dialog is closed.
export function changeAccount(account, identity, accounts) {
  const dialog = new AccountDialog(account, identity, accounts);
  return dialog.edits.guardUntil(opened(dialog.root));
}

class AccountDialog {
  #identity;
  #others;
  #path;
  #name;
  #number;
  #email;
  #paddle;
  #isMerged;
  #state;
  #limit;
  #role;
  #status;
  #link = element('div', { className: 'new-link', hidden: true });
  #suspend;

  constructor(account, identity, accounts) {
    const { number, role, state } = account;
    const inSale = accounts.find((one) => one.number === number);
    this.#isMerged = account.merged_into !== undefined;
    this.#identity = identity;
    this.#others = accounts.filter((one) => one.number !== number && one.state !== 'deleted');
    this.#path = `api/accounts/${number}`;
    this.#name = new Field(texts.operators.name, textInput('name', { maxLength: 255 }));
    this.#name.root.hidden = state === 'deleted' || this.#isMerged;
    this.#number = number;
    this.#email = new EmailFields(identity, account);
    this.#email.root.hidden = role !== 'bidder' || state === 'deleted' || this.#isMerged;
    this.#paddle = new Field(texts.invoice.paddle, textInput('paddle'), texts.operators.paddleHint);
    this.#paddle.root.hidden = state === 'deleted'
      || (inSale.paddle !== account.paddle && !this.#isMerged);
    this.#limit = new LimitField('');
    this.#limit.setHint(`${texts.operators.limitHint} ${texts.guests.replacesOwn}`);
    this.#role = new RoleField(role);
    this.#limit.root.hidden = this.#isMerged;
    this.#role.root.hidden = !identity.isOperator || this.#isMerged;
    const title = element('h2', { className: 'data', textContent: labelOf(inSale, Infinity) });
    const inLog = element('p', {
      className: 'note', textContent: texts.operators.inAuditLog({ number: `#${number}` }),
      hidden: !identity.isOperator || title.textContent.endsWith(`#${number}`),
    });
    const newLink = quietButton(texts.operators.newLink, () => this.#makeLink(number));
    const signOut = quietButton(texts.account.signOut, () => this.#signOut(title.textContent));
    const remove = quietButton(texts.operators.remove, () => this.#remove(title.textContent));
    remove.hidden = !identity.isOperator;
    const merge = quietButton(texts.operators.merge, async () => {
      if (await askToMerge(inSale, accounts, identity)) this.root.close();
    });
    merge.hidden = !mayMerge(account, identity);
    this.#suspend = quietButton('', () => this.#switchState(account, title.textContent));
    const close = button(texts.operators.closeDialog, () => this.root.close());
    const form = element('form', { noValidate: true }, title, this.#name.root, this.#email.root,
      element('div', { className: 'field-pair' }, this.#paddle.root, this.#role.root),
      this.#limit.root, statusLine(), this.#link,
      element('div', { className: 'dialog-actions' }, close, submitButton(texts.account.save)),
      element('div', {
        className: 'row account-actions', hidden: state === 'deleted' || this.#isMerged,
      }, newLink, signOut, merge, this.#suspend, remove), inLog);
    this.root = dialogOf(form);
    this.#status = new FormStatus(form);
    this.#setState(state);
    onSubmit(form, () => this.#save());
    this.edits = new FormEdits([form], {
      fill: (stored) => this.#fill(stored), reread: async () => (await read(this.#path)).account,
    });
    this.edits.show(account);
  }

  #fill(account) {
    this.#name.control.value = account.name ?? '';
    this.#paddle.control.value = ownPaddleOf(account) ?? '';
    this.#limit.control.value = account.limit === null ? '' : formatForField(account.limit);
    this.#role.control.value = account.role;
  }

  #switchState({ number, merged }, name) {
    const bidders = [number, ...merged ?? []].map((one) => `#${one}`);
    const next = this.#state === 'active' ? 'suspended' : 'active';
    this.#status.follow(async (onRetry) => {
      await write('PATCH', this.#path, { state: next }, onRetry);
      this.#setState(next);
      return next === 'suspended' && this.#identity.isOperator
        ? offerToVoidBids(bidders, name) : null;
    }, (voided) => voided ?? texts.account.saved);
  }

  // Returns the changed fields, or null after showing the problems.
  #checked() {
    const name = this.#name.value;
    const limit = this.#limit.read();
    const paddle = this.#paddle.value.trim();
    const isRenamed = this.edits.touches(this.#name);
    const isName = this.#name.showProblem(isRenamed ? nameProblem(name) : null);
    const isPaddle = this.#paddle.showProblem(paddleProblem(paddle));
    if (!isName || !isPaddle || limit === undefined || !this.#email.check()) return null;
    if (this.#isMerged) return { paddle: paddle || null };
    return this.edits.changedOf({ name, limit, paddle: paddle || null, role: this.#role.value });
  }

  async #save() {
    if (this.#checked() === null || !await this.#email.confirm()) return;
    this.#status.follow((onRetry) => this.edits.save(() => this.#checked(), async (fields) => {
      await this.#email.save(this.#number, onRetry);
      if (Object.keys(fields).length > 0) await write('PATCH', this.#path, fields, onRetry);
      return fields;
    }), (fields) => (fields === null ? ''
      : `${texts.account.saved} ${this.#namesakeNote(fields.name ?? '')}`.trim()));
  }

  #namesakeNote(name) {
    const words = wordsOf(name).join(' ');
    const other = this.#others.find((one) => one.name && wordsOf(one.name).join(' ') === words);
    return other === undefined || words === '' ? ''
      : texts.operators.sameName({ name: other.name, paddle: other.paddle ?? `#${other.number}` });
  }

  #setState(state) {
    this.#state = state;
    setText(this.#suspend, state === 'active'
      ? texts.operators.suspend : texts.operators.activate);
  }

  #makeLink(account) {
    const request = (onRetry) => write('POST', 'api/links', { account }, onRetry);
    this.#status.follow(request, ({ answer }) => {
      this.#link.hidden = false;
      this.#link.replaceChildren(qrCode(answer.qr, texts.operators.codeOf({ number: account })),
        element('p', { className: 'data', textContent: answer.link }));
      return texts.operators.letScan;
    });
  }

  async #signOut(name) {
    const sure = await confirm({
      title: texts.operators.signOutQuestion({ name }), action: texts.account.signOut,
      body: texts.operators.signOutWarning,
    });
    if (!sure) return;
    this.#status.follow((onRetry) => write('POST', `${this.#path}/sign_out`, {}, onRetry), () => {
      this.#link.hidden = true;
      updateIdentity(this.#identity); // it may be the user's own account
      return texts.operators.signedOut;
    });
  }

  #remove(name) {
    this.#status.follow(async (onRetry) => {
      const fields = await confirmDeletion(this.#path, name);
      if (fields === null) return;
      await write('DELETE', this.#path, fields, onRetry);
      this.root.close();
    }, () => '');
  }
}

function quietButton(words, onClick) {
  return button(words, onClick, 'button button-quiet');
}
