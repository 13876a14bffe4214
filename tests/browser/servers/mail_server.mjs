// An SMTP server from Debian (python3-aiosmtpd), which prints its mails.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

import { eventually } from '../harness/expect.mjs';
import { Faults } from './faults.mjs';
import { freePorts } from './gavel_process.mjs';

export class MailServer {
  #port;
  #process;
  #output = '';
  #copies = new Map(); // by Message-ID
  #faults = new Faults();
  takesMails = false;

  static async launch() {
    const server = new MailServer();
    [server.#port] = await freePorts(1);
    server.url = `smtp://127.0.0.1:${server.#port}?from=auction@example.org`;
    await server.start();
    return server;
  }

  // Starts it again, on the same port. refuses: answers 552 to every mail, as too large.
  async start({ refuses = false } = {}) {
    await this.close();
    this.takesMails = !refuses;
    this.#process = spawn('/usr/bin/python3', [
      '-u', '-m', 'aiosmtpd', '-n', '-l', `127.0.0.1:${this.#port}`, ...refuses ? ['-s', '1'] : [],
      '-c', 'aiosmtpd.handlers.Debugging', 'stdout',
    ], { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#process.stdout.on('data', (chunk) => { this.#output += chunk; });
    createInterface({ input: this.#process.stdout }).on('line', (line) => this.#noteId(line));
    await eventually(async () => {
      const socket = connect(this.#port, '127.0.0.1');
      await once(socket, 'data');
      socket.end();
    });
  }

  // See Faults.allow().
  allowFault(pattern, reason) {
    this.#faults.allow(pattern, reason);
  }

  #noteId(line) {
    const [, id] = /^Message-ID: (\S+)/.exec(line) ?? [];
    if (id === undefined) return;
    const copies = (this.#copies.get(id) ?? 0) + 1;
    this.#copies.set(id, copies);
    if (copies > 1) this.#faults.read(`the mail server has received copy ${copies} of ${id}`);
  }

  // The subjects of the mails to this address, oldest first.
  subjects(address) {
    return this.#output.split('MESSAGE FOLLOWS').filter((text) => text.includes(`To: <${address}>`))
      .map((text) => /^Subject: (.*)/m.exec(text)[1]);
  }

  // The decoded plain texts of the mails to this address, oldest first.
  texts(address) { return this.#parts(address, /text\/plain.*?\n\r?\n(.*?)\n--\S/s); }

  // The same for their HTML.
  htmls(address) { return this.#parts(address, /text\/html.*?\n\r?\n(.*?)\n--\S/s); }

  #parts(address, pattern) {
    return this.#output.split('MESSAGE FOLLOWS').filter((text) => text.includes(`To: <${address}>`))
      // Wrapped lines are joined first, since the rest of a link can begin like a boundary.
      .map((text) => text.replaceAll(/=\r?\n/g, ''))
      .map((text) => pattern.exec(text)?.[1] ?? '')
      .map((text) => decodeURIComponent(text.replaceAll('%', '%25').replaceAll('=', '%')));
  }

  // Waits for a mail whose text has the pattern, and returns the match. Mails arrive in any order.
  match(address, pattern, withinMs) {
    return eventually(() => {
      const texts = this.texts(address);
      const found = texts.findLast((text) => pattern.test(text));
      if (found === undefined) throw new Error(`no mail to ${address} has ${pattern}: ${texts.join('\n')}`);
      return pattern.exec(found);
    }, withinMs);
  }

  // The address behind "#" of a link in a mail: `#/in/…`, or `#/unsubscribe/…`. subject: the
  // beginning of the mail's subject.
  link(address, page = 'in', subject = 'Sign in') {
    return eventually(() => {
      const mail = this.#output.split('MESSAGE FOLLOWS').findLast((text) => (
        text.includes(`To: <${address}>`) && text.includes(`Subject: ${subject}`))) ?? '';
      const [, hash] = new RegExp(`(#/${page}/\\S+)\\s`).exec(mail.replaceAll(/=\r?\n/g, '')) ?? [];
      if (hash === undefined) throw new Error(`no link for ${address} in ${this.#output}`);
      return hash.replaceAll('=3D', '='); // quoted-printable
    });
  }

  // The sign-in code in the first, second, … mail with one to this address.
  code(address, ordinal = 1) {
    return eventually(() => (
      [...this.texts(address).join().matchAll(/Your code is:?\s+(\d{8})/g)][ordinal - 1][1]));
  }

  async close() {
    this.takesMails = false;
    if (this.#process?.kill()) await once(this.#process, 'exit');
  }
}
