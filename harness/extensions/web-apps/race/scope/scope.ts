/** Adds to a result what the application does beyond the statements that were raced. */

import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import type { Topology } from '../../../../../system-under-test/contract/topology.ts';
import { canIdentifySocketOwners } from '../../../../environments/network/socket-owners.ts';
import type { RaceVerdict } from '../../../../store/race-record.ts';
import { defined } from '../../../../support/defined.ts';
import type { Testbed } from '../application/testbed.ts';
import { Jobs } from './jobs.ts';
import { listing, phrase } from './listing.ts';
import type { WrittenFiles } from './written-files.ts';

const fileLimit = "written files were looked for only in the application's directories and open files";

export class Scope {
  readonly #testbed: Testbed;
  readonly #topology: Topology;
  readonly #files: WrittenFiles;
  readonly #jobs: Jobs;

  /** Must precede the start of the testbed, since a worker may connect once and then wait silently. */
  constructor(testbed: Testbed, files: WrittenFiles) {
    this.#testbed = testbed;
    this.#topology = defined(files.system.topology, 'a system with races has a topology');
    this.#files = files;
    this.#jobs = new Jobs(this.#topology, [...testbed.servers, ...testbed.processes.helpers]);
    testbed.traffic.observer = {
      onStep: (step, sender) => this.#jobs.observe(step, sender),
      onClaimed: (step) => this.#jobs.onClaimed(step),
      onRequests: () => files.onRequests(),
    };
  }

  /** Uses the evidence since the previous result. */
  async addTo(result: RaceVerdict, redactor: Redactor): Promise<RaceVerdict> {
    const { processes, servers, traffic } = this.#testbed;
    // The start was interrupted.
    if (processes.started === undefined) return result;
    const redact = (text: string): string => redactor.text(text);
    const list = listing(redact);
    const files = this.#files.take(
      [...servers, ...processes.helpers.filter((node) => traffic.nodes.has(node))],
      processes.running.changedFiles?.() ?? [],
    );
    const jobs = this.#jobs.take(list, files !== undefined, traffic.queues);
    if (result.verdict === 'violation') return result;
    const outside = canIdentifySocketOwners ? processes.running.traffic?.outsideServers?.() : undefined;
    const unobserved = [
      ...(files === undefined ? ['files'] : canIdentifySocketOwners ? [] : ['open files']),
      ...(outside === undefined ? ['outside servers'] : []),
    ];
    const notRaced = [
      ...jobs,
      ...(result.notRaced ?? []),
      ...phrase('files that changed during requests:', list(files?.changed ?? [])),
      ...(await this.#untrackedRoles()).map((role) => `any data in the role ${role}, which has no 'service'`),
      ...phrase('calls that were blocked, to', list(this.#testbed.outside.takeRefused())),
      ...(outside ?? []).map((server) => `any data in the outside server ${redact(server)}`),
      ...(files?.incomplete ?? []).map(
        (path) => `any other files in ${redact(path)}, which is too large or unreadable`,
      ),
      ...(unobserved.length === 0 ? [] : [`any ${unobserved.join(' or ')}, which cannot be observed here`]),
    ];
    const isLimited = result.verdict === 'pass' && files !== undefined;
    return { ...result, notRaced, limits: isLimited ? [...result.limits, fileLimit] : result.limits };
  }

  /** A role that uses a tracked store is part of the application. Where links are not observed, any role may be used. */
  async #untrackedRoles(): Promise<string[]> {
    const { traffic } = this.#testbed;
    const { running } = this.#testbed.processes;
    const { roles, clientsUse } = this.#topology;
    const links = await running.traffic?.usedLinks().catch(() => undefined);
    return roles
      .filter(({ name, service, recordedCalls }) => name !== clientsUse && (service ?? recordedCalls) === undefined)
      .filter(({ nodes }) => links?.some(({ to }) => nodes.includes(to)) ?? true)
      .filter(({ nodes }) => !nodes.some((node) => traffic.nodes.has(node)))
      .map(({ name }) => name);
  }
}
