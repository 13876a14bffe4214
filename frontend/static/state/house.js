// The profile of the auction house: name, look, currency and texts. The server writes it into the
// page, unless the gateway has not answered.

const IN_PAGE = JSON.parse(globalThis.document?.getElementById('profile')?.textContent ?? 'null');
const COLOUR = /^#[0-9a-f]{6}$/i;
export const USUAL_ACCENT = '#1f4266'; // --house in tokens.css
const HASH = /^[0-9a-f]{64}$/;

export class House {
  #profile = readProfile(IN_PAGE);
  isKnown = IN_PAGE !== null;
  #listeners = new Set();

  // { name, terms, payment, opening_hours } and the details for invoices, which are ''
  // if missing, and { currency, logo, accent, time_zone, language, bidder_names, staff_sign_in },
  // which are null.
  get profile() { return this.#profile; }
  get name() { return this.#profile.name || 'Gavel'; }
  get currency() { return this.#profile.currency; }

  // True if this text of the profile is not empty. The first response leaves long ones out.
  has(name) {
    return this.#profile[name] !== '' || this.#profile.left_out.includes(name);
  }

  // False if the profile says nothing about how to pay a bill.
  get tellsHowToPay() {
    return ['payment', 'iban', 'payment_link'].some((name) => this.has(name));
  }

  // listener() is called after any change.
  listen(listener) {
    this.#listeners.add(listener);
  }

  // raw: the answer to GET or PUT /api/house.
  update(raw) {
    const profile = readProfile(raw);
    if (JSON.stringify(profile) === JSON.stringify(this.#profile)) return;
    this.#profile = profile;
    for (const listener of this.#listeners) listener();
  }
}

const TEXTS = [
  'name', 'terms', 'payment', 'opening_hours', 'contact', 'legal_notice', 'privacy_notice',
  'address', 'tax_number', 'payment_link', 'iban', 'bic', 'account_holder', 'tax_exemption',
  'gift_receipt_text',
];

function readProfile(raw) {
  const text = (value) => (typeof value === 'string' ? value : '');
  const formatted = (value, form) => (form.test(text(value)) ? value : null);
  return {
    ...Object.fromEntries(TEXTS.map((name) => [name, text(raw?.[name])])),
    left_out: raw?.left_out ?? [],
    currency: formatted(raw?.currency, /^[A-Z]{3}$/),
    logo: formatted(raw?.logo, HASH),
    accent: formatted(raw?.accent, COLOUR),
    time_zone: text(raw?.time_zone) || null,
    language: text(raw?.language) || null,
    bidder_names: text(raw?.bidder_names) || null,
    staff_sign_in: text(raw?.staff_sign_in) || null,
  };
}

// White text on the accent, and text in it on the light backgrounds, need a contrast of 4.5 (WCAG
// 2.2, 1.4.3). The server has the same rule for the first response and for mails.
const BRIGHTEST = 0.15;

// colour: as #1a2b3c. Returns the same hue, darkened as far as necessary.
export function readableAccent(colour) {
  const given = [1, 3, 5].map((from) => parseInt(colour.slice(from, from + 2), 16));
  let channels = given;
  for (let percent = 99; luminanceOf(channels) > BRIGHTEST; percent -= 1) {
    channels = given.map((channel) => Math.floor((channel * percent) / 100));
  }
  return `#${channels.map((channel) => channel.toString(16).padStart(2, '0')).join('')}`;
}

function luminanceOf(channels) {
  const [red, green, blue] = channels.map((channel) => {
    const part = channel / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
