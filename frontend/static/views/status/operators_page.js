// The page for operators: totals of all lots, this page's connection, and the state of the gateway,
// services, cluster and transactions.

import { Poll } from '../../connection/poll.js';
import { ACTIVITY_POLL_MS } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { ClusterPanel } from './cluster_panel.js';
import { WinnerNoticesPanel } from './winner_notices_panel.js';
import { GatewayMetrics, StreamMetrics, Totals } from './metrics.js';
import { ActivityPanel } from './activity_panel.js';
import { MailHint } from '../house/mail_hint.js';
import { ServicesPanel } from './services_panel.js';
import { TransactionsPanel } from './transactions_panel.js';

const hasList = (name) => (answer) => Array.isArray(answer?.[name]);
const isEmpty = (name) => (answer) => answer[name].length === 0;

export class OperatorsPage {
  #identity;
  #signIn = element('p', { className: 'note' }, texts.operators.signInHint, ' ',
    element('a', { href: '#/in', textContent: texts.operators.signInLink }), '.');
  #headline = element('p', { className: 'headline' });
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
    const services = new ServicesPanel();
    const cluster = new ClusterPanel();
    const transactions = new TransactionsPanel();
    const notices = new WinnerNoticesPanel(model.store);
    const drawHeadline = () => this.#drawHeadline(services, cluster, this.#mails);
    this.#mails = new MailHint(drawHeadline);
    this.root = element('div', { className: 'view sheet' }, this.#headline,
      this.#mails.root, activity.root, cluster.root, services.root, transactions.root,
      notices.root,
      element('div', { className: 'metrics-columns' },
        this.#totals.root, this.#stream.root, server.root), this.#signIn);
    this.#polls = [
      new Poll('api/status', {
        isAnswer: (answer) => typeof answer === 'object',
        show: (status) => {
          server.draw(status);
          services.draw(status);
          drawHeadline();
        },
      }),
      new Poll('api/activity', {
        isAnswer: hasList('samples'),
        show: (answer) => activity.draw(answer),
        pauseMs: ACTIVITY_POLL_MS,
      }),
      listPoll('api/cluster', 'nodes', (answer) => {
        cluster.draw(answer);
        drawHeadline();
      }),
      listPoll('api/transactions', 'transactions', (answer) => transactions.draw(answer)),
      listPoll('api/notifications', 'notifications', (answer) => notices.draw(answer)),
    ];
  }

  open() {
    for (const poll of this.#polls) poll.start();
  }

  close() {
    for (const poll of this.#polls) poll.stop();
    this.#mails.follow(false);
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

  // The first trouble, as its panel describes it.
  #drawHeadline(...panels) {
    const troubled = panels.find(({ trouble }) => trouble !== null);
    setText(this.#headline, troubled === undefined
      ? texts.operators.everythingWorks : `${troubled.trouble}.`);
  }
}

// A server without this path is treated like one with an empty list.
function listPoll(path, name, show) {
  return new Poll(path, {
    isAnswer: hasList(name),
    isAbsent: isEmpty(name),
    show: (answer) => show(answer === undefined ? { [name]: [] } : answer),
  });
}
