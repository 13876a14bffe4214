// A real cluster: three Raft nodes and the services around them, each a process of its own. Elections
// are quick here.

import { join } from 'node:path';

import { freePorts, localUrl, Processes } from './gavel_process.mjs';

const NODES = [1, 2, 3];
const SERVICES = ['history_service', 'bidding_service', 'gateway', 'frontend'];

export class GavelCluster extends Processes {
  #urls = {}; // of the services, and of the nodes by their numbers
  #environment = {};
  #services = SERVICES;
  #nodes = NODES;

  // With an operator's token the cluster has accounts. asInCompose: it has five nodes, two
  // coordinators and all services.
  static async launch({ adminToken = null, asInCompose = false } = {}) {
    const cluster = new GavelCluster();
    if (adminToken !== null) {
      cluster.#services = [...SERVICES, 'accounts_service'];
      // It has no backup service, which the verdict would otherwise report.
      cluster.#environment = { ACCESS: 'accounts', ADMIN_TOKEN: adminToken, BACKUP_DIR: 'off' };
    }
    const coordinators = asInCompose ? ['coordinator_1', 'coordinator_2'] : [];
    if (asInCompose) {
      cluster.#nodes = [...NODES, 4, 5];
      cluster.#services = [...SERVICES, 'accounts_service', 'notifier_service'];
    }
    await cluster.prepare();
    const names = [...cluster.#nodes, ...cluster.#services, ...coordinators];
    const ports = await freePorts(names.length);
    names.forEach((name, i) => { cluster.#urls[name] = localUrl(ports[i]); });
    for (const id of cluster.#nodes) cluster.start(id);
    for (const name of coordinators) cluster.#startCoordinator(name);
    cluster.#environment.COORDINATOR_URL = coordinators.map((name) => cluster.#urls[name]).join();
    for (const service of cluster.#services) cluster.#spawn(service, { SERVICE: service });
    await cluster.untilReady(cluster.dashboardUrl);
    return cluster;
  }

  get dashboardUrl() { return `${this.#urls.frontend}/`; }
  get gatewayUrl() { return this.#urls.gateway; }

  // Also after kill(): same port, same data.
  start(id) {
    this.#spawn(id, {
      SERVICE: 'raft_node',
      RAFT_NODE_ID: String(id),
      RAFT_NODE_PORT: new URL(this.#urls[id]).port,
      RAFT_PEERS: this.#nodes.map((peer) => `${peer}=${this.#urls[peer]}`).join(),
      RAFT_HEARTBEAT_MS: '100',
      RAFT_ELECTION_TIMEOUT_MS: '400-800',
    });
  }

  kill(id) {
    return this.endOne(id, 'SIGKILL');
  }

  async status() {
    return (await fetch(`${this.#urls.gateway}/api/cluster`)).json();
  }

  #startCoordinator(name) {
    this.#spawn(name, {
      SERVICE: 'two_phase_coordinator',
      COORDINATOR_NAME: name,
      COORDINATOR_PORT: new URL(this.#urls[name]).port,
      PARTICIPANTS: [`auction_service=${this.#nodes.map((id) => this.#urls[id]).join('|')}`,
        ...['bidding_service', 'history_service', 'notifier_service']
          .map((service) => `${service}=${this.#urls[service]}`)].join(),
    });
  }

  #spawn(name, environment) {
    const env = {
      ...process.env,
      BIND_ADDRESS: '127.0.0.1',
      DATA_DIR: join(this.dataDirectory, String(name)),
      SECRETS_DIR: this.dataDirectory,
      RES_OPTIONS: 'attempts:0', // no name server is asked for the services that do not run
      LOG_LEVEL: 'warning',
      AUCTION_SERVICE_URL: this.#nodes.map((id) => this.#urls[id]).join(),
      ...this.#environment,
      ...environment,
    };
    for (const service of this.#services) {
      env[`${service.toUpperCase()}_URL`] = this.#urls[service];
      env[`${service.toUpperCase()}_PORT`] = new URL(this.#urls[service]).port;
    }
    this.spawn(name, env);
  }
}
