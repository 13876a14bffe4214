// The page for operators: totals of all lots, this page's connection, and the state of the gateway,
// services, cluster and transactions.

import { answerAt, Loader } from '../../../../connection/loader.js';
import { ABSENT_POLL_MS, ACTIVITY_POLL_MS, POLL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { ClusterPanel } from './cluster_panel.js';
import { WinnerNoticesPanel } from './winner_notices_panel.js';
import { GatewayMetrics, StreamMetrics, Totals } from './metrics.js';
import { ActivityPanel } from './activity_panel.js';
import { MailHint } from '../mail_hint.js';
import { EventsPanel } from './events_panel.js';
import { LogsPanel } from './logs_panel.js';
import { SystemMap } from './system_map.js';
import { VerdictPanel } from './verdict_panel.js';
import { TransactionsPanel } from './transactions_panel.js';

const isReadyNotifier = ({ name, healthy }) => name === 'notifier service' && healthy;

export class OperatorsPage {
  #identity;
  #signIn = element('p', { className: 'note' }, texts.operators.signInHint, ' ',
    element('a', { href: '#/in', textContent: texts.operators.signInLink }), '.');
  #mailTrouble = element('span');
  #totals;
  #stream;
  #polls;
  #mails;

  constructor(model) {
    this.#identity = model.identity;
    this.#totals = new Totals(model.store);
    this.#stream = new StreamMetrics(model);
    const server = new GatewayMetrics();
    const activity = new ActivityPanel();
    const verdict = new VerdictPanel();
    const map = new SystemMap();
    const events = new EventsPanel();
    const cluster = new ClusterPanel();
    const logs = new LogsPanel();
    const transactions = new TransactionsPanel();
    const notices = new WinnerNoticesPanel(model.store);
    // The verdict reports a failing mail server, but not single mails that were refused.
    this.#mails = new MailHint(() => setText(this.#mailTrouble,
      this.#mails.trouble === texts.mails.someFailed ? `${texts.mails.someFailed}.` : ''));
    this.#mails.root.prepend(this.#mailTrouble);
    this.root = element('div', { className: 'view sheet' }, verdict.root, this.#mails.root,
      map.root, element('div', { className: 'status-lists' }, events.root, transactions.root),
      activity.root, cluster.root, logs.root, notices.root,
      element('div', { className: 'metrics-columns' },
        this.#totals.root, this.#stream.root, server.root), this.#signIn);
    const noticesPoll = listPoll('api/notifications', 'notifications',
      (answer) => notices.draw(answer));
    let hasCoordinators = true;
    this.#polls = [
      poll('api/status', 'services', (status) => {
        server.draw(status);
        map.drawStatus(status);
        noticesPoll.follow(status?.services.some(isReadyNotifier) ? '' : null);
      }),
      poll('api/activity', 'samples', (answer) => {
        activity.draw(answer);
        map.noteActivity(answer);
      }, ACTIVITY_POLL_MS),
      poll('api/cluster', 'nodes', (answer) => {
        verdict.draw(answer);
        map.drawCluster(answer);
        events.draw(answer);
        cluster.draw(answer === undefined ? { nodes: [] } : answer);
        logs.draw(answer);
        // An empty list is read rarely, but with coordinators it can fill at any moment.
        hasCoordinators = answer?.coordinators !== undefined;
      }),
      listPoll('api/transactions', 'transactions', (answer) => transactions.draw(answer),
        () => hasCoordinators),
    ];
  }

  open() {
    for (const loader of this.#polls) loader.follow();
  }

  draw() {
    this.#mails.follow(this.#identity.isOperator);
    this.#signIn.hidden = this.#identity.account !== null;
    this.#totals.draw();
    this.#stream.draw();
  }

  tick() {
    this.#stream.draw();
  }
}

// A missing answer is part of the state that this page shows. So show() is also called with null
// after an error, and with undefined if the server lacks the path or the user may not see it.
function poll(path, list, show, pauseMs = POLL_MS) {
  return new Loader(answerAt(path, list), {
    isQuiet: true, pauseMs, onData: show,
    onError: (error) => show(error.isAbsent ? undefined : null),
  });
}

// A server without this path is treated like one with an empty list.
function listPoll(path, name, show, isExpected = () => false) {
  return poll(path, name, (answer) => show(answer === undefined ? { [name]: [] } : answer),
    (answer) => (answer?.[name].length === 0 && !isExpected() ? ABSENT_POLL_MS : POLL_MS));
}
