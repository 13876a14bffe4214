// The user's account: name, limit, sessions, sign-out, deletion, and tokens for programs.

import { rename, signOut } from '../../../connection/session.js';
import { write } from '../../../connection/writes.js';
import { formatFullTime, formatPrice } from '../../../format/locale.js';
import { submitButton } from '../../../parts/button.js';
import { admissionWords, CardLink } from '../../../parts/card_words.js';
import { element, setText } from '../../../parts/element.js';
import { fold } from '../../../parts/fold.js';
import { RequestForm } from '../../../parts/form.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { ROLE_WORDS } from '../../../parts/role_words.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/texts.js';
import { CredentialList } from '../../common/account/credential_list.js';
import { DevicePanel } from './device_panel.js';
import { OwnDeletion } from './own_deletion.js';
import { OwnSignIn } from './own_sign_in.js';
import { SavedCardPanel } from './saved_card.js';
import { confirmSignOut, SessionList } from './session_list.js';
import { nameField, nameHintOf } from '../../common/account/sign_in_ways.js';
import { returnToPage, wantedPage } from '../../common/account/wanted_page.js';

export class AccountPage {
  title = texts.account.title;
  #model;
  #identity;
  #heading = element('h2', { className: 'page-title data' });
  #facts = element('dl', { className: 'facts' });
  #name = nameField();
  #forBidding = element('p', { className: 'session-hint' }, texts.account.forBidding, ' ',
    element('a', { href: '#/in', textContent: texts.shell.signIn }));
  #next = element('p', { className: 'session-hint' });
  #cardLink;
  #card;
  #device;
  #recovery = element('section', { className: 'panel' },
    element('h3', { textContent: texts.account.recovery }),
    element('p', { className: 'note', textContent: texts.account.recoveryHint }),
    element('div', { className: 'row join-choices' }, element('a', {
      className: 'button', href: '#/operators/recovery', textContent: texts.account.printRecovery,
    })));
  #signIn;
  #sessions;
  #deletion;
  #tokens = new Tokens();

  constructor(model) {
    const { identity } = model;
    this.#model = model;
    this.#identity = identity;
    this.#cardLink = new CardLink(identity);
    this.#card = new SavedCardPanel(model, () => '#/account?card=1');
    this.#device = new DevicePanel(model);
    this.#signIn = new OwnSignIn(identity);
    this.#sessions = new SessionList(identity);
    this.#deletion = new OwnDeletion(identity);
    const renaming = new RequestForm('stacked-form',
      [this.#name.root, submitButton(texts.account.save)], (status) => this.#rename(status));
    this.root = element('div', { className: 'view narrow-view' }, this.#heading,
      this.#next, this.#cardLink.root, this.#forBidding, this.#facts, renaming.root,
      this.#card.root, this.#device.root, this.#recovery,
      this.#signIn.root, element('section', { className: 'panel' },
        element('h3', { textContent: texts.account.signOut }), this.#signOutForm()),
      this.#sessions.panel, this.#deletion.root, this.#tokens.root);
  }

  open({ query }) {
    this.#card.open(query, () => this.draw());
    this.#name.control.value = this.#identity.account.name;
    this.#signIn.update();
    this.#sessions.update();
    this.#tokens.read();
    this.#deletion.clear();
  }

  draw() {
    const { account } = this.#identity;
    if (account === null) return;
    if (account.name !== '' && returnToPage()) return;
    const sale = this.#model.sales.current;
    const isWaiting = this.#identity.awaitsApproval(sale?.id);
    const asksName = account.name === '' && wantedPage() !== null;
    this.#next.hidden = !isWaiting && !asksName;
    setText(this.#next, asksName ? texts.account.nameThenBack
      : admissionWords(sale) || texts.account.awaitsApproval);
    this.#cardLink.draw(asksName ? null : sale, { onlyIfNeeded: true });
    this.#card.draw(true);
    setText(this.#heading, account.name || this.title);
    this.#name.setHint(nameHintOf(this.#model));
    this.#forBidding.hidden = !account.for_bidding;
    this.#recovery.hidden = !this.#identity.isOperator;
    this.#tokens.root.hidden = account.for_bidding;
    // An operator deletes the accounts of the staff under "People".
    this.#deletion.root.hidden = this.#identity.isStaff || account.for_bidding;
    const facts = [[texts.account.role, ROLE_WORDS[account.role] ?? account.role]];
    const paddle = this.#identity.paddleIn(sale);
    if (paddle) facts.unshift([texts.invoice.paddle, paddle]);
    // A limit of 0 means that the guest waits for approval, which the page says in words.
    if (this.#identity.limitIn(sale?.id) > 0 && sale?.state !== 'CLOSED') {
      facts.push(...this.#limitFacts());
    }
    this.#facts.replaceChildren(...facts.map(([term, value]) => element('div', {},
      element('dt', { textContent: term }), element('dd', { textContent: value }))));
  }

  #limitFacts() {
    const { identity, sales: { current: sale }, house } = this.#model;
    const where = identity.limitScope(sale, house.currency);
    const money = (amount) => formatPrice(amount, where.currency);
    const limit = identity.limitIn(where.sale_id);
    const inSale = (words) => (sale === null ? words : `${words} · ${saleNameOf(sale)}`);
    const used = identity.committedFor(where);
    return [
      [sale !== null && limit === identity.account.limit ? texts.account.limitInEachSale
        : inSale(texts.account.limit), money(limit)],
      ...used === 0 ? [] : [[inSale(texts.account.used), money(used)],
        [inSale(texts.account.left), money(identity.leftFor(where))]],
    ];
  }

  close() {
    this.#device.clear();
  }

  #rename(status) {
    const name = this.#name.value;
    if (!this.#name.showProblem(nameProblem(name))) return;
    status.follow((onRetry) => rename(this.#identity, name, onRetry), () => texts.account.saved);
  }

  #signOutForm() {
    const here = submitButton(texts.account.signOut, 'button');
    const everywhere = submitButton(texts.account.signOutEverywhere, 'button');
    return new RequestForm('stacked-form', [
      element('p', { className: 'note', textContent: texts.account.everywhereHint }),
      element('div', { className: 'row join-choices' }, here, everywhere),
    ], async (status, { submitter }) => {
      if (!await confirmSignOut()) return;
      status.follow((onRetry) => signOut(this.#identity, submitter === everywhere, onRetry), () => {
        location.hash = '#/auctions';
        return '';
      });
    }).root;
  }
}

// Tokens let programs act for the user. The server shows a token once.
class Tokens {
  #list;
  #new = element('p', { className: 'new-token', role: 'status', hidden: true });

  constructor() {
    const form = new RequestForm('stacked-form',
      [this.#new, submitButton(texts.account.newToken, 'button')],
      (status) => status.follow((onRetry) => write('POST', 'api/tokens', {}, onRetry),
        ({ answer }) => {
          this.#show(answer);
          return '';
        }));
    this.#list = new CredentialList('tokens',
      ({ expires_at: expires }) => texts.account.validUntil({ time: formatFullTime(expires) }),
      form.status);
    this.root = fold(texts.account.tokens,
      element('p', { className: 'note', textContent: texts.account.tokensHint }),
      this.#list.root, form.root);
  }

  read() {
    this.#new.hidden = true;
    this.#list.update();
  }

  #show({ token }) {
    this.#new.hidden = false;
    this.#new.replaceChildren(texts.account.copyNow, ' ',
      element('code', { className: 'data', textContent: token }));
    this.#list.update();
  }
}
