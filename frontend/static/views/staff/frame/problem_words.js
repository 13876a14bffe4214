// The words for each problem of the verdict on health, and its remedy in the manual.

import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { texts } from '../../../texts/staff_texts.js';

const NODES = 'troubleshooting.html#a-cluster-has-lost-machines';
const SERVICES = 'troubleshooting.html#a-service-has-stopped';
const DISK = 'troubleshooting.html#the-server-does-not-start-or-is-not-ready';
const DATA = 'troubleshooting.html#the-data-folder-was-replaced';
const RESTORE = 'restore.html#confirming-the-restore';
const OFF_SITE = 'backup.html#watching-the-copy';
const ANY = 'troubleshooting.html#problems-of-the-verdict';

/** By the server's name: the page's name, and the consequence of the service's loss. */
const SERVICE_WORDS = new Map([
  ['gateway', [texts.operators.gateway, texts.health.withoutFeed]],
  ['auction service', [texts.health.auctionService, texts.health.withoutLog]],
  ['bidding service', [texts.health.bidding, texts.health.withoutBidding]],
  ['history service', [texts.health.history, texts.health.withoutHistory]],
  ['notifier service', [texts.health.notifier, texts.health.withoutNotifier]],
  ['accounts service', [texts.health.accounts, texts.health.withoutAccounts]],
]);
const PART_NAMES = new Map([
  ['mail', texts.health.mail], ['cards', texts.health.cards], ['setup', texts.health.settings],
  ['off_site', texts.offSite.title],
]);

/** @param {string} name like "history service", or "history_service" in a vote */
export function serviceName(name) {
  return SERVICE_WORDS.get(name.replace('_', ' '))?.[0] ?? shortened(name, TEXT_SHOWN);
}

/**
 * @param {Api.HealthProblem} problem
 * @returns {{fact: string, consequence: string, remedy: string}} `fact` has no full stop
 */
export function wordsForProblem(problem) {
  const name = PART_NAMES.get(problem.subject) ?? serviceName(problem.subject);
  const loss = SERVICE_WORDS.get(problem.subject)?.[1] ?? '';
  /** @type {Record<Api.HealthProblem['code'], string[]>} */
  const words = {
    no_majority: [texts.health.noMajority, texts.health.withoutLog, NODES],
    no_leader: [texts.health.noLeader, texts.health.withoutLeader, NODES],
    bids_failing: [texts.health.bidsFailing, texts.health.bidsFailingEffect,
      'troubleshooting.html#machines-cannot-call-each-other'],
    no_database: [texts.health.noDatabase, texts.health.withoutLog, SERVICES],
    disk_full: [texts.health.diskFull, texts.health.withoutLog, DISK],
    disk_hangs: [texts.health.diskHangs, texts.health.withoutLog, ANY],
    data_replaced: [texts.health.dataReplaced({ name }), loss, DATA],
    node_data_replaced: [texts.health.nodeDataReplaced({ name }), texts.health.lessReserve, DATA],
    no_coordinator: [texts.health.noCoordinator, texts.health.withoutCoordinators, SERVICES],
    participant_silent: [texts.health.participantSilent({ name }), texts.health.withoutParticipant,
      ANY],
    decisions_unacknowledged: [texts.health.decisionsUnacknowledged({ name }),
      texts.health.withoutDecisions, ANY],
    service_lost: [texts.health.serviceLost({ name }), loss, SERVICES],
    service_not_ready: [texts.health.serviceNotReady({ name }), loss, SERVICES],
    node_lost: [texts.health.nodeLost({ name }), texts.health.lessReserve, NODES],
    node_cut_off: [texts.health.nodeCutOff({ name }), texts.health.lessReserve,
      'troubleshooting.html#machines-cannot-call-each-other'],
    leader_unreachable: [texts.health.leaderUnreachable({ name }), texts.health.leaderDetour,
      'troubleshooting.html#machines-cannot-call-each-other'],
    node_disk_full: [texts.health.nodeDiskFull({ name }), texts.health.lessReserve, DISK],
    node_disk_hangs: [texts.health.nodeDiskHangs({ name }), texts.health.lessReserve, ANY],
    coordinator_lost: [texts.health.coordinatorLost({ name }), texts.health.oneCoordinatorNeeded,
      SERVICES],
    mail_failing: [texts.mails.serverFails, texts.health.withoutMail,
      'troubleshooting.html#messages-do-not-arrive'],
    cards_failing: [texts.health.cardsFail, texts.health.withoutCards,
      'troubleshooting.html#a-card-payment-is-missing'],
    restore_waiting: [texts.health.restoreUnconfirmed, texts.health.houseWaits, RESTORE],
    restore_unconfirmed: [texts.health.paymentsUnconfirmed, texts.health.chargesWait, RESTORE],
    superseded: [texts.health.superseded, texts.health.serverWaits, 'restore.html#two-servers'],
    newer_copy: [texts.health.newerCopy, texts.health.changesMissing, 'restore.html#a-newer-copy'],
    off_site_failing: [texts.health.offSiteFails, texts.health.withoutOffSite, OFF_SITE],
    off_site_forked: [texts.health.offSiteForked, texts.health.twoServers, OFF_SITE],
    state_unknown: [texts.health.stateUnknown({ name }), texts.health.mayFail, ANY],
    backup_failing: [name === '' ? texts.health.backupFails : texts.health.backupFailsOn({ name }),
      texts.health.withoutBackup, 'setup.html#backups'],
    backup_service_lost: [texts.health.serviceLost({ name: texts.health.backups }),
      texts.health.withoutBackup, 'setup.html#backups'],
    no_backups: [texts.health.noBackups, texts.health.withoutBackup,
      'backup.html#scheduled-backups'],
    settings_differ: [texts.health.settingsDiffer({ name }), texts.health.dependsOnMachine,
      'setup.html#several-machines'],
    setup_files_differ: [texts.health.setupFilesDiffer({ name }), texts.health.chooseSettings,
      'setup.html#several-machines'],
    secrets_unreadable: [texts.health.secretsUnreadable, texts.health.enterSecrets,
      'setup.html#secrets'],
  };
  // During an upgrade, the gateway may know more codes than this page.
  const [fact, consequence, remedy] = words[problem.code] ?? [problem.code, '', ANY];
  return { fact, consequence, remedy };
}
