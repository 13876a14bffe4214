// Makes a poster with one sign-in code for many guests, and lists the codes that still work.

import { saleOfLimit } from '../../../connection/guests.js';
import { write } from '../../../connection/writes.js';
import { formatSpan, formatTime, formatWhole } from '../../../format/locale.js';
import { GUESTS_OF_POSTER, POSTER_SECONDS } from '../../../limits.js';
import { textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { qrCode } from '../../../parts/qr_code.js';
import { ROLE_WORDS } from '../../../parts/role_words.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { CredentialList } from '../../common/account/credential_list.js';
import { PageSale } from '../frame/page_sale.js';
import { limitWords } from '../frame/sale_field.js';
import { SaleLimitField } from '../guests/fields/sale_limit_field.js';
import { houseLine, printForm, PrintPanel, withLimit } from './print_panel.js';

export class PosterPage {
  #model;
  #guests = new Field(texts.operators.guests,
    textInput('guests', { inputMode: 'numeric', value: '100' }));
  #limit;
  #sale;
  #time = new Field(texts.operators.worksFor, element('select', { name: 'time' },
    ...POSTER_SECONDS.map(
      (seconds) => element('option', { value: seconds, textContent: formatSpan(seconds) }))));
  #form;
  #result = new PrintPanel();
  #links;

  constructor(model) {
    this.#model = model;
    this.#limit = new SaleLimitField(model);
    this.#sale = new PageSale(model);
    this.#form = printForm([this.#guests, this.#limit, this.#time], texts.operators.makePoster,
      () => this.#make());
    this.#links = new CredentialList('links', (link) => wordsOf(link, model), this.#form.status);
    this.root = element('div', { className: 'view sheet print-view' },
      element('p', { className: 'lead', textContent: texts.operators.posterHint }), this.#form.root,
      this.#result.root,
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.operators.workingCodes }), this.#links.root));
  }

  open(address) {
    this.#sale.open(address);
    this.#limit.follow(this.#sale.sale);
    this.#links.update();
  }

  draw({ people }) {
    this.#limit.follow(this.#sale.sale);
    if (people) this.#links.draw();
  }

  #make() {
    const uses = Number(this.#guests.value);
    const isCount = Number.isSafeInteger(uses) && uses >= 1 && uses <= GUESTS_OF_POSTER;
    const limit = this.#limit.read();
    const right = this.#guests.showProblem(isCount ? null
      : texts.operators.countWanted({ most: formatWhole(GUESTS_OF_POSTER) }));
    if (!right || limit === undefined) return;
    const end = Math.floor(this.#model.clock.now()) + Number(this.#time.value);
    const fields = { uses, limit, sale_id: saleOfLimit(this.#sale.sale), expires_at: end };
    const request = async (onRetry) => {
      await this.#limit.keep(limit, onRetry);
      return write('POST', 'api/links', fields, onRetry);
    };
    this.#form.status.follow(request, ({ answer }) => {
      this.#result.show(poster(answer, limit, this.#model, this.#sale.sale), answer.link);
      this.#links.update();
      return texts.operators.posterReady;
    });
  }
}

function poster({ qr, link }, limit, model, sale) {
  return element('div', { className: 'poster' }, houseLine(model, sale),
    element('strong', { textContent: texts.operators.posterTitle }),
    qrCode(qr, texts.operators.posterCode),
    element('p', { textContent: withLimit(texts.operators.posterText, limit, model) }),
    element('p', { className: 'guest-card-link', textContent: link }));
}

function wordsOf(link, model) {
  const { uses = 1, maker = null, expires_at: expires } = link;
  const works = texts.operators.worksUntil(
    { who: holderOf(link, model), uses, time: formatTime(expires) });
  return maker === null ? works
    : texts.operators.madeBy({ link: works, name: displayName(`#${maker}`) });
}

// A link leads to an account that exists, or it makes accounts.
function holderOf({ account, role, limit = null, limit_by_sale: isBySale }, model) {
  if (account) return texts.operators.linkTo({ name: displayName(`#${account}`) });
  const name = ROLE_WORDS[role] ?? role;
  if (isBySale) return name;
  return limit === null ? texts.operators.withoutLimit({ role: name })
    : texts.operators.withLimit({ role: name, amount: limitWords(model, limit) });
}
