/** Observes the statements of an ordinary run. They are not redacted yet, so they stay in memory. */

import type { Link } from '../../../../../nemesis/cluster.ts';
import type { ServiceKind } from '../../../../../system-under-test/contract/service.ts';
import type { RecordedStatement } from '../../../../diagnosis/statements.ts';
import type { Tap } from '../../../../environments/network/flow.ts';
import type { StatementLog } from '../../../../environments/services/wire-protocols.ts';
import type { Call, Decoder } from '../statements/decoder.ts';
import type { Statement } from '../statements/exchange.ts';
import { createDecoder } from './protocols.ts';

const max = { totalBytes: 16 << 20, unansweredBytes: 4 << 20, length: 4000, parameters: 30, batch: 100 };
const bytesPerRecord = 200;

export class StatementRecorder implements StatementLog {
  readonly #nowNs: () => number;
  #older: RecordedStatement[] = [];
  #newer: RecordedStatement[] = [];
  #newerBytes = 0;
  #transactions = 0;

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  get statements(): RecordedStatement[] {
    return this.#older.concat(this.#newer);
  }

  tap(link: Link, service: ServiceKind | undefined): Tap {
    const awaited = new WeakMap<Call, RecordedStatement>();
    let transaction = 0;
    let unansweredBytes = 0;
    let decoder: Decoder | undefined = createDecoder(service ?? 'http', {
      request: (_, call) => {
        if (call === undefined) return;
        call.isSent = true;
        if (!decoder!.isInTransaction) transaction = ++this.#transactions;
        for (const statement of call.statements.slice(-max.batch))
          awaited.set(call, this.#add({ ...link, transaction, atNs: this.#nowNs(), ...bounded(statement) }));
        if (awaited.has(call)) awaited.get(call)!.result = 'no reply';
      },
      reply: (call, { summary }) => {
        unansweredBytes = 0;
        if (awaited.has(call)) awaited.get(call)!.result = summary;
      },
    });
    return (side, chunk) => {
      unansweredBytes += chunk.length;
      if (unansweredBytes > max.unansweredBytes) decoder = undefined;
      try {
        decoder?.push(side, chunk);
        decoder?.settle();
      } catch {
        decoder = undefined; // TLS or compression
      }
    };
  }

  #add(record: RecordedStatement): RecordedStatement {
    this.#newerBytes += bytesPerRecord + record.text.length + JSON.stringify(record.parameters).length;
    if (this.#newerBytes > max.totalBytes / 2) {
      this.#older = this.#newer;
      this.#newer = [];
      this.#newerBytes = 0;
    }
    this.#newer.push(record);
    return record;
  }
}

/** Never cuts within a value, because redaction would not recognize the rest. A slice would retain the whole text. */
const bounded = ({ text, parameters }: Statement): Statement => ({
  text: text.length <= max.length ? text : structuredClone(`${text.slice(0, max.length).split("'")[0]}…`),
  parameters: parameters.slice(0, max.parameters).map((one) => (JSON.stringify(one).length > max.length ? '…' : one)),
});
