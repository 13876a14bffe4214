// The fields that describe an S3 storage, and their translation to and from restic's notation.

import { OFF_SITE_PASSWORD_LEAST } from '../../../../limits.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isFilled } from './setup_form.js';

const PLAIN = { autocapitalize: 'off', spellcheck: false };
const REPOSITORY = /^s3:https:\/\/([^/]+)\/(.+?)\/?$/;
const ENDPOINT = /^(?:https:\/\/)?([a-z0-9.-]+(?::\d{1,5})?)\/?$/;
const BUCKET = /^(\w[\w.-]*(?:\/\w[\w.-]*)*)\/?$/;

export class StorageFields {
  #endpoint = new Field(texts.offSite.endpoint, textInput('endpoint', PLAIN),
    texts.offSite.endpointHint);
  #region = new Field(texts.offSite.region, textInput('region', PLAIN), texts.offSite.regionHint);
  #bucket = new Field(texts.offSite.bucket, textInput('bucket', PLAIN), texts.offSite.bucketHint);
  #keyId = new Field(texts.offSite.keyId, textInput('key_id', PLAIN));
  // The secrets are not masked, because the next step shows them on the sheet anyway.
  #secret = new Field(texts.offSite.secretKey, textInput('secret_key', PLAIN));
  #password = new Field(texts.offSite.password, textInput('copy_password', PLAIN));
  #saved = ['', '', ''];

  nodes = [
    element('div', { className: 'field-row' }, this.#endpoint.root, this.#region.root),
    this.#bucket.root,
    element('div', { className: 'field-row' }, this.#keyId.root, this.#secret.root),
    this.#password.root,
  ];

  /** @param {Api.Setup} setup */
  draw({ settings }) {
    const repository = settings.BACKUP_REPOSITORY.value ?? '';
    const [, host = '', bucket = ''] = REPOSITORY.exec(repository) ?? [];
    const saved = [host.toLowerCase(), bucket, settings.BACKUP_REGION.value ?? ''];
    this.#password.setHint(host === '' ? texts.offSite.passwordHint : texts.offSite.keepPassword);
    [this.#endpoint, this.#bucket, this.#region].forEach(({ control }, i) => {
      if (saved[i] !== this.#saved[i]) control.value = saved[i];
    });
    this.#saved = saved;
  }

  /**
   * Returns null after showing the problems. The password is empty if a new one is wanted.
   * @returns {import('./recovery_sheet.js').SheetValues | null}
   */
  read() {
    const host = ENDPOINT.exec(this.#endpoint.value.trim().toLowerCase())?.[1];
    const bucket = BUCKET.exec(this.#bucket.value.trim())?.[1];
    const region = this.#region.value.trim();
    const password = this.#password.value.trim();
    // A new password would not open the existing repository, so its sheet would be worthless.
    const needsPassword = password !== '' || (host === this.#saved[0] && bucket === this.#saved[1]);
    const isRight = [
      this.#endpoint.showProblem(host ? null : texts.offSite.endpointWanted),
      this.#region.showProblem(/^[\w-]*$/.test(region) ? null : texts.offSite.regionWanted),
      this.#bucket.showProblem(bucket ? null : texts.offSite.bucketWanted),
      isFilled(this.#keyId), isFilled(this.#secret),
      this.#password.showProblem(needsPassword && password.length < OFF_SITE_PASSWORD_LEAST
        ? texts.offSite.passwordWanted : null),
    ].every(Boolean);
    return !isRight ? null : {
      BACKUP_REPOSITORY: `s3:https://${host}/${bucket}`, BACKUP_REGION: region,
      BACKUP_ACCESS_KEY_ID: this.#keyId.value.trim(),
      BACKUP_SECRET_ACCESS_KEY: this.#secret.value.trim(), BACKUP_PASSWORD: password,
    };
  }

  forgetSecrets() {
    for (const { control } of [this.#keyId, this.#secret, this.#password]) control.value = '';
  }
}
