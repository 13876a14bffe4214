// A TCP proxy that can switch to another server, like a load balancer.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';

export class SwitchingProxy {
  #server;
  #port; // of the server
  #sockets = new Set();
  output = ''; // a proxy prints nothing

  static async to(url) {
    const proxy = new SwitchingProxy();
    proxy.#port = Number(new URL(url).port);
    proxy.#server = createServer((client) => proxy.#serve(client)).listen(0, '127.0.0.1');
    await once(proxy.#server, 'listening');
    return proxy;
  }

  get dashboardUrl() { return `http://127.0.0.1:${this.#server.address().port}/`; }

  // Closes all connections; new ones go to the other server.
  switchTo(url) {
    this.#port = Number(new URL(url).port);
    this.cut();
  }

  async dispose() {
    this.#server.close();
    this.cut();
    await once(this.#server, 'close');
  }

  #serve(client) {
    const upstream = connect(this.#port, '127.0.0.1');
    for (const socket of [client, upstream]) {
      this.#sockets.add(socket);
      socket.on('error', () => socket.destroy());
      socket.on('close', () => {
        this.#sockets.delete(socket);
        client.destroy();
        upstream.destroy();
      });
    }
    client.pipe(upstream).pipe(client);
  }

  // Closes all connections and accepts new ones.
  cut() {
    for (const socket of this.#sockets) socket.destroy();
  }
}
