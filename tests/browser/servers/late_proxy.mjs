// An HTTP proxy that delivers the event stream and its polls late, and all other answers at once.

import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

export class LateProxy {
  #server = createServer((asked, answer) => this.#serve(asked, answer));
  #port;
  #delayMs;
  #released = Promise.resolve();
  #passesPolls = false;

  static async to(url, delayMs = 0) {
    const proxy = new LateProxy();
    proxy.#port = new URL(url).port;
    proxy.#delayMs = delayMs;
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url() { return `http://127.0.0.1:${this.#server.address().port}/`; }

  // Delivers no events until the returned function is called. With `passesPolls` it holds only the
  // stream back, as some tunnels and virus scanners do.
  hold({ passesPolls = false } = {}) {
    this.#passesPolls = passesPolls;
    let release;
    this.#released = new Promise((resolve) => { release = resolve; });
    return release;
  }

  close() {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #serve(asked, answer) {
    const { method, url: path, headers } = asked;
    const upstream = request({
      host: '127.0.0.1', port: this.#port, method, path, headers, agent: false,
    }, (response) => {
      answer.writeHead(response.statusCode, response.headers);
      response.on('error', () => answer.destroy());
      const isLatePoll = path.startsWith('/api/updates?') && !this.#passesPolls;
      if (isLatePoll || response.headers['content-type']?.startsWith('text/event-stream')) {
        this.#delay(response, answer);
      } else response.pipe(answer);
    });
    upstream.on('error', () => answer.destroy());
    answer.on('close', () => upstream.destroy());
    asked.pipe(upstream);
  }

  #delay(response, answer) {
    let sent = Promise.resolve();
    const later = (send) => {
      sent = Promise.all([sent, pause(this.#delayMs), this.#released]).then(send);
    };
    answer.flushHeaders();
    response.on('data', (chunk) => later(() => answer.write(chunk)));
    response.on('end', () => later(() => answer.end()));
  }
}
