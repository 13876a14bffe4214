// The scheduled backups, and the download of a backup.

import { fetchBackup } from '../../../../connection/setup.js';
import { write } from '../../../../connection/writes.js';
import { formatFullTime } from '../../../../format/locale.js';
import { button, submitButton } from '../../../../parts/button.js';
import { textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { manualLink } from '../../../../parts/manual_link.js';
import { saveFile } from '../../../../parts/save_file.js';
import { texts } from '../../../../texts/staff_texts.js';
import { causeWords } from './causes.js';
import { actions, command, SetupForm } from './setup_form.js';

const FOLDER_OF_PACKAGE = '/var/backups/gavel';
const OFF = 'off';

export class BackupPart {
  #watch;
  #state = element('p', { className: 'setup-state data', role: 'status' });
  #failure = element('p', { className: 'field-problem data' });
  #alarm = element('p', { className: 'note' });
  #sameDisk = element('p', { className: 'note', hidden: true, textContent: texts.setup.sameDisk });
  #folder = new Field(texts.setup.folder,
    textInput('folder', { autocapitalize: 'off', spellcheck: false }), texts.setup.folderHint);
  #allow = command('');
  #turnOff = button(texts.setup.turnOff, () => this.#save(OFF));
  #form;
  #now = button(texts.setup.backUpNow, () => this.#backUpNow());
  #download = button(texts.setup.download, () => this.#fetch());
  #status;
  #shownFolder = '';

  /** @param {import('../../../../connection/setup.js').SetupWatch} watch */
  constructor(watch) {
    this.#watch = watch;
    this.#allow.hidden = true;
    this.#form = new SetupForm(watch, ['BACKUP_DIR'], [
      this.#folder.root, actions(submitButton(texts.setup.testAndSave), this.#turnOff),
    ], () => {
      const folder = this.#folder.value.trim();
      const problem = folder.startsWith('/') ? null : texts.setup.folderWanted;
      if (this.#folder.showProblem(problem)) this.#save(folder);
    });
    const copies = element('section', {}, element('h4', { textContent: texts.setup.ownCopy }),
      element('p', {}, texts.setup.downloadHint, ' ',
        manualLink('restore.html#restoring-the-installed-service', texts.setup.howToRestore)),
      actions(this.#download, this.#now), statusLine());
    this.#status = new FormStatus(copies);
    this.root = element('div', {}, this.#state, this.#failure, this.#sameDisk, this.#alarm,
      this.#form.root, this.#allow, copies);
  }

  /**
   * @param {Api.Setup} setup
   * @param {boolean} hasEmail the operator's account has an address
   * @param {boolean} isWaiting the house waits after a restore
   */
  draw(setup, hasEmail, isWaiting) {
    const { backup } = setup;
    const { value } = setup.settings.BACKUP_DIR;
    const folder = value === OFF ? undefined : value ?? backup?.folder;
    setText(this.#state, isWaiting ? texts.restore.backupsPause : stateOf(setup));
    setText(this.#failure, backup?.failure ? causeWords('backup', backup.failure) : '');
    setText(this.#alarm, backup === null ? '' : alarmWords(setup, hasEmail));
    this.#sameDisk.hidden = !backup?.is_beside_data;
    this.#form.draw(setup);
    const shown = folder ?? (setup.is_package ? FOLDER_OF_PACKAGE : '');
    if (shown !== this.#shownFolder) this.#folder.control.value = shown;
    this.#shownFolder = shown;
    if (folder && backup?.failure?.cause === 'sandboxed') this.#showCommand(folder);
    this.#turnOff.hidden = backup === null;
    this.#now.hidden = backup === null || isWaiting;
    this.#download.disabled = !setup.can_download || setup.refusal !== null;
  }

  /** @param {string} folder */
  #showCommand(folder) {
    setText(this.#allow, `sudo gavel allow-backups '${folder.replaceAll("'", "'\\''")}'`);
    this.#allow.hidden = false;
  }

  /** @param {string} folder a path, or OFF */
  #save(folder) {
    const settings = { BACKUP_DIR: folder };
    this.#allow.hidden = true;
    this.#form.follow(async () => {
      if (folder !== OFF) {
        await this.#form.test({ part: 'backup', settings }, ({ cause }) => {
          if (cause === 'sandboxed') this.#showCommand(folder);
        });
      }
      await this.#form.save(settings);
      if (this.#watch.setup?.backup?.failure) await write('POST', 'api/setup/backup', {});
      return texts.account.saved;
    });
  }

  #backUpNow() {
    this.#status.follow(async (onRetry) => {
      await write('POST', 'api/setup/backup', {}, onRetry);
      await this.#watch.refresh();
    }, () => '');
  }

  #fetch() {
    this.#status.follow(() => {
      this.#status.show(texts.setup.preparing, 'waiting');
      return fetchBackup();
    }, ({ blob, name }) => {
      saveFile(blob, name);
      return texts.setup.downloaded({ name });
    });
  }
}

/**
 * Whether the operator learns of a failed backup by mail.
 * @param {Api.Setup} setup
 * @param {boolean} hasEmail
 */
export function alarmWords({ mail }, hasEmail) {
  if (mail === null) return texts.setup.failureNotMailed;
  return hasEmail ? texts.setup.failureMailed : texts.setup.failureNeedsAddress;
}

/** @param {Api.Setup} setup */
function stateOf({ backup, settings, can_download: hasData }) {
  if (backup === null) return hasData ? texts.setup.noBackups : texts.setup.backupsElsewhere;
  const folder = backup.folder ?? settings.BACKUP_DIR.value ?? '';
  const last = backup.last_good_at === null ? texts.setup.noBackupYet({ folder })
    : texts.setup.lastBackup({ folder, time: formatFullTime(backup.last_good_at) });
  return backup.is_running ? `${last} ${texts.setup.backingUp}` : last;
}
