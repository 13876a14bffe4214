// Why a test or a backup has failed, and what to do about it.

import { shortened } from '../../../../format/text.js';
import { texts } from '../../../../texts/staff_texts.js';

const DETAIL_SHOWN = 400;

/** @type {Record<NonNullable<Api.Diagnosis['cause']>, string>} */
const CAUSES = {
  unknown_host: texts.causes.unknownHost,
  no_connection: texts.causes.noConnection,
  no_encryption: texts.causes.noEncryption,
  untrusted_certificate: texts.causes.untrustedCertificate,
  login_refused: texts.causes.loginRefused,
  sender_refused: texts.causes.senderRefused,
  recipient_refused: texts.causes.recipientRefused,
  key_refused: texts.causes.keyRefused,
  permission_missing: texts.causes.permissionMissing,
  not_writable: texts.causes.notWritable,
  sandboxed: texts.causes.sandboxed,
  temporary: texts.causes.temporary,
  occupied: texts.causes.occupied,
  disk_full: texts.causes.diskFull,
  drive_missing: texts.causes.driveMissing,
  damaged: texts.causes.damaged,
  no_restic: texts.causes.noRestic,
  incomplete_settings: texts.causes.incompleteSettings,
  unreachable: texts.causes.noStorage,
  timeout: texts.causes.slowStorage,
  certificate: texts.causes.untrustedCertificate,
  wrong_keys: texts.causes.wrongKeys,
  wrong_password: texts.causes.wrongPassword,
  no_repository: texts.causes.noRepository,
  other_house: texts.causes.otherHouse,
  storage_full: texts.causes.storageFull,
  request_cap: texts.causes.requestCap,
  locked: texts.causes.locked,
  other: texts.causes.other,
};

/** @type {Partial<Record<Api.SetupTest['part'], Partial<typeof CAUSES>>>} */
const BY_PART = {
  cards: {
    no_connection: texts.causes.noStripe, untrusted_certificate: texts.causes.untrustedStripe,
  },
  off_site: { disk_full: texts.causes.serverFull, damaged: texts.causes.damagedCopy },
};

/**
 * @param {Api.SetupTest['part']} part
 * @param {Api.Diagnosis} found
 */
export function causeWords(part, { cause, detail }) {
  const known = cause ?? 'other';
  const words = BY_PART[part]?.[known] ?? CAUSES[known] ?? CAUSES.other;
  return `${words} ${texts.causes.detail({ detail: shortened(detail, DETAIL_SHOWN) })}`;
}
