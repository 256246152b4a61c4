import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { StatementRecorder } from '../../../../../../harness/extensions/web-apps/databases/proxy/recorder.ts';
import { Relay } from '../../../../../../harness/extensions/web-apps/databases/proxy/relay.ts';
import type { Side } from '../../../../../../harness/extensions/web-apps/databases/statements/decoder.ts';
import type {
  Exchange,
  Protocol,
} from '../../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { intBetween, stream } from '../../../../../../nemesis/random.ts';
import { lineOf, link } from './lines.ts';

const zeros = (count: number): string => '\0'.repeat(count);
const pg = (...messages: string[]): string =>
  messages.map((one) => `${one[0]}\0\0\0${String.fromCharCode(one.length + 3)}${one.slice(1)}`).join('');
const my = (first: number, ...packets: string[]): string =>
  packets.map((one, at) => String.fromCharCode(one.length, 0, 0, first + at) + one).join('');
const execute = (sql: string): string => pg(`P\0${sql}\0\0\0`, `B${zeros(8)}`, `E${zeros(5)}`);
const ok = '\0\0\0\x02\0\0\0';

/** In each turn, the client sends, the server replies, and the listener sees the lines. */
const dialogues: Record<Protocol, [client: string, server: string, ...lines: string[]][]> = {
  postgres: [
    ['\0\0\0\x09\0\x03\0\0\0', pg(`R${zeros(4)}`, 'ZI')],
    [
      execute('a') + pg('H') + execute('b') + pg('H', 'S'),
      pg('EMbad\0C42\0\0', 'ZI'),
      'a → bad (42)',
      'b → skipped after an earlier error',
    ],
    [execute('copy') + pg('S'), pg('1', '2', 'G\0\0\0')],
    [pg('d1\n', 'c', 'S'), pg('CCOPY 1\0', 'ZI'), 'copy → COPY 1'],
    [pg('Qbegin\0'), pg('N\0', 'CBEGIN\0', 'ZT'), 'begin → BEGIN (open)'],
  ],
  // With query attributes and without EOF packets, as in MySQL 8.
  mysql: [
    ['', my(0, `\n8\0${zeros(13)}\x01\x02\0\0\0\0\x09${zeros(11)}`)],
    [my(1, `\x01\x02\0\x09${zeros(30)}`), my(2, '\x01\x03', ok)],
    [
      my(0, '\x03\x01\x01\0\x01\xfe\0\x01k\x01vselect') + my(0, '\x0e'),
      my(1, '\x01', `${zeros(4)}\x02id${zeros(14)}`, '\x017', `\xfe${ok.slice(1)}`) + my(1, ok),
      'select → 1 row: id=7',
    ],
  ],
  redis: [
    [
      '*2\r\n$4\r\nincr\r\n$1\r\nn\r\nPING\r\nHGETALL h\r\n',
      ':3\r\n+PONG\r\n>1\r\n+invalidate\r\n%1\r\n+f\r\n$1\r\nv\r\n',
      'INCR "n" → 3',
      'HGETALL "h" → f=v',
    ],
    ['GET a\r\n', '?\r\n', 'expected a Redis value, got byte 63'],
    ['any', 'thing'],
  ],
  http: [
    ['POST /a HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n', 'HTTP/1.1 100 Continue\r\n\r\n'],
    ['1\r\n[\r\n2\r\n1]\r\n0\r\n\r\n', 'HTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\n{}', 'POST /a [1] → 201'],
    ['HEAD /a HTTP/1.1\r\n\r\n', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n', 'HEAD /a → 200'],
  ],
};

test.for(Object.keys(dialogues) as Protocol[])('any chunking of %s gives the same exchanges and bytes', (protocol) => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = stream(seed, protocol);
    const received = { client: '', server: '' };
    const socketOf = (side: Side): Duplex =>
      new Duplex({
        read: () => undefined,
        write(chunk: Buffer, _, done) {
          received[side] += chunk.toString('latin1');
          done();
        },
      });
    const sockets = { client: socketOf('client'), server: socketOf('server') };
    const held: Exchange[] = [];
    const replied: Exchange[] = [];
    const lines: string[] = [];
    new Relay(link, protocol, sockets, {
      onExchange: (exchange) => held.push(exchange),
      onReply: (exchange) => replied.push(exchange),
      onChange: () => undefined,
      onUnreadable: (_, why) => lines.push(why),
    });
    const recorder = new StatementRecorder(() => 0);
    const tap = recorder.tap(link, protocol === 'http' ? undefined : protocol);
    function transfer(side: Side, text: string, exchanges: Exchange[], release: 'send' | 'deliver'): void {
      const other = side === 'client' ? 'server' : 'client';
      received[other] = '';
      for (let rest = Buffer.from(text, 'latin1'); rest.length > 0; ) {
        const chunk = rest.subarray(0, intBetween(random, 1, seed ** 2));
        tap(side, chunk);
        sockets[side].emit('data', chunk);
        rest = rest.subarray(chunk.length);
      }
      for (const exchange of exchanges.toReversed()) {
        expect(received[other]).toBe('');
        exchange[release]();
      }
      expect(received[other]).toBe(text);
    }
    for (const [request, response, ...expected] of dialogues[protocol]) {
      transfer('client', request, held, 'send');
      transfer('server', response, replied, 'deliver');
      expect([...replied.map(lineOf), ...lines]).toEqual(expected);
      for (const { statements, reply } of replied)
        expect(recorder.statements).toContainEqual(
          expect.objectContaining({ text: statements[0]!.text, result: reply!.summary }),
        );
      held.length = replied.length = lines.length = 0;
    }
  }
});
