// The reason for a correction. It is a fixed code, since free text could never be erased from the
// log.

import { select } from '../../../../parts/controls.js';
import { REASON_WORDS } from '../../../../parts/correction_words.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @param {Api.CorrectionReason} first the likeliest reason */
export function reasonField(first, hint = texts.correcting.isPublic) {
  const field = new Field(texts.operators.reason, select('reason', REASON_WORDS), hint);
  field.control.value = first;
  return field;
}
