import { arch, release, type } from 'node:os';
import type { System } from '../../../system-under-test/contract/system.ts';
import { unmanagedNodes } from '../../../system-under-test/contract/topology.ts';
import type { Exchange } from '../../client/exchange.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { citedInIssue } from '../../report/issue/requests.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { type NodeStart, type PowerLoss, writeRequests, writeViolationRecord } from '../../store/violation-record.ts';
import type { RunPlan } from '../plan.ts';
import { definitionsOf } from './definitions.ts';
import { ExchangeLog } from './exchange-log.ts';
import { dataLimitBytes, HeldData } from './held-data.ts';
import { StartLog } from './start-log.ts';

const maxSetUpRequests = 10;
const maxRequestsLength = 4 * 2 ** 20;

/** Collects what a bug report needs during a run, and stores it only if the run ends in a violation. */
export class ViolationRecorder extends StartLog implements Disposable {
  readonly exchanges = new ExchangeLog();
  readonly setUp: Exchange[] = [];
  readonly powerLosses: PowerLoss[] = [];
  readonly data: HeldData;
  /** Replaces the recorded commands, in an environment that does not start the nodes from them. */
  givenStarts: readonly NodeStart[] | undefined;

  /** @throws UsageError */
  constructor(plan: RunPlan, store: string) {
    super(plan);
    // A node may log a credential of the system file before any request has shown it to the redactor.
    definitionsOf(plan.request.system, this.redactor);
    this.data = new HeldData(store, dataLimitBytes());
  }

  /** `system` is the one that the clients used, which knows the secrets that were saved during the run. A companion has its own `log`. */
  async store(directory: string, system: System, { diagnosis }: VerdictRecord, log = this.exchanges): Promise<void> {
    const secrets = this.redactor;
    const cited = diagnosis === undefined ? [] : citedInIssue(diagnosis).shown;
    const sent = cited.map((operation) => ({ operation, exchanges: log.of(operation) }));
    const starts = this.givenStarts ?? this.starts;
    const hide = ({ operation, exchanges }: (typeof sent)[number]) => ({
      operation,
      exchanges: exchanges.map((one) => secrets.exchange(one)),
    });
    const redacted = () => ({
      starts: starts.map((start) => secrets.start(start)),
      setUp: this.setUp.slice(0, maxSetUpRequests).map((one) => secrets.exchange(one)),
      operations: sent.map(hide),
      ...definitionsOf(this.plan.request.system, secrets),
    });
    // The first pass learns credentials that may also appear before the place that names them.
    redacted();
    const { operations, isPartial } = log.near(cited, maxRequestsLength);
    if (operations.length > 0)
      await writeRequests(directory, { version: 1, operations: operations.map(hide), isPartial });
    const { discardedUpTo, isEmpty } = log;
    const npmPackage = await system.processes?.npmPackage?.().catch(() => undefined);
    const involved = sent.flatMap(({ exchanges }) => exchanges.map(({ node }) => node));
    const isOnThisMachine = environmentNamed(this.plan.environment).nodes !== 'containers';
    await writeViolationRecord(directory, {
      version: 1,
      platform: `${type()} ${release()} ${arch()}`,
      isBuiltIn: system.simulation !== undefined,
      versions: npmPackage === undefined ? [] : [`npm package ${secrets.text(npmPackage, 'own')}`],
      binaries: isOnThisMachine ? await this.binaries().catch(() => []) : [],
      ...redacted(),
      startNotes: this.#startNotes(system),
      usesHttp: !isEmpty,
      ...(discardedUpTo !== undefined && { discardedUpTo }),
      powerLosses: this.powerLosses.map((loss) => ({
        ...loss,
        ...(loss.discarded && { discarded: loss.discarded.map((text) => secrets.text(text, 'message')) }),
      })),
      data: await this.data.keep(directory, [...(diagnosis?.association?.nodes ?? []), ...involved]),
    });
  }

  [Symbol.dispose](): void {
    this.data.release();
  }

  #startNotes({ generatedTls, savedSecrets, topology }: System): string[] {
    const unmanaged = unmanagedNodes(topology);
    const omitted = this.setUp.length - maxSetUpRequests;
    return [
      generatedTls && 'The certificates and keys were generated for this run, and are not shown.',
      savedSecrets && "The steps of the system's definition (bootstrap, afterStart or repair) are not shown.",
      unmanaged.length > 0 && `faultline did not start ${unmanaged.join(', ')}.`,
      omitted > 0 && `The setup sent ${omitted} more requests than are shown.`,
    ].filter((note) => typeof note === 'string');
  }
}
