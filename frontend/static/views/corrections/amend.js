// The dialog that changes the texts, pictures, end and reserve of a lot after its first bid.

import { RequestError } from '../../connection/requests.js';
import { correct, readReserve } from '../../connection/staff_requests.js';
import { formatForField } from '../../format/amounts.js';
import { localTimeOf } from '../../format/dates.js';
import { AmountField } from '../../parts/amount_field.js';
import { textInput, TimeField } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { loadStyle } from '../../parts/load_style.js';
import { textProblem } from '../../parts/lot_entries.js';
import { isOpen } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';
import { ImageField } from '../selling/image_field.js';
import { reasonField } from './reason_field.js';

/** @type {import('./lot_corrections.js').Ask} */
export async function askToAmend({ lot }, { clock }) {
  const { currency } = lot;
  const [secret] = await Promise.all([readReserve(lot.id), loadStyle('forms.css')]);
  /** @type {[Field<HTMLInputElement | HTMLTextAreaElement>, LotFieldName<'text'>][]} */
  const words = [
    [new Field(texts.selling.name, textInput('name', { value: lot.name })), 'name'],
    [new Field(texts.selling.category, textInput('category', { value: lot.category })), 'category'],
    [new Field(texts.selling.description, element('textarea', {
      name: 'description', rows: 3, value: lot.description,
    })), 'description'],
  ];
  const end = new TimeField(texts.selling.end, 'closes_at');
  end.control.value = lot.closing_time > 0 ? localTimeOf(lot.closing_time) : '';
  end.root.hidden = !isOpen(lot);
  const reserve = new AmountField(texts.selling.reserve, {
    name: 'reserve', value: secret === null ? '' : formatForField(secret, currency),
  }, texts.correcting.reserveRises);
  reserve.root.hidden = !isOpen(lot) || secret === null;
  const images = new ImageField();
  images.images = lot.images;
  const reason = reasonField('typing_error');
  const all = [...words.map(([field]) => field), end, reserve];
  const before = new Map(all.map((field) => [field, field.value]));
  const hasChanged = (/** @type {typeof all[number]} */ field) => field.value !== before.get(field);

  return askAndSend({
    title: texts.correcting.amend, action: texts.selling.save,
    content: [texts.correcting.amendHint, ...all.map(({ root }) => root), images.root, reason.root],
    read: () => {
      /** @type {Omit<Api.NewCorrection, 'kind' | 'reason'>} undefined for a wrong entry */
      const fields = {};
      for (const [field, name] of words.filter(([changed]) => hasChanged(changed))) {
        const text = field.value.trim();
        fields[name] = field.showProblem(textProblem(name, text)) ? text : undefined;
      }
      if (hasChanged(end)) {
        fields.closes_at = end.read(clock.now(), { required: true }) ?? undefined;
      }
      if (hasChanged(reserve)) {
        fields.reserve = reserve.value.trim() === '' ? null : reserve.read({ currency });
      }
      const isWrong = Object.values(fields).some((value) => value === undefined);
      return images.check() && !isWrong ? fields : null;
    },
    send: async (fields, onRetry) => {
      await images.ready();
      if (!images.check()) return null;
      if (JSON.stringify(images.images) !== JSON.stringify(lot.images)) {
        fields.images = images.images;
      }
      if (Object.keys(fields).length === 0) throw new RequestError(texts.correcting.unchanged, 400);
      return correct(lot.id, { kind: 'amend', reason: reason.value, ...fields }, onRetry);
    },
  });
}
