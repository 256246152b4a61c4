import type { Clock } from '../../contract/world.ts';
import type { Outcome, Respond } from '../node/program.ts';
import type { AnyOperation, Application } from './application.ts';
import type { Command, Origin, Response } from './command.ts';
import type { CoreDriver } from './core-driver.ts';
import type { Forward, Peers, Refused } from './peers.ts';
import { notLeader, type Requests } from './requests.ts';
import type { DriverRules, Submission } from './rules.ts';

/** A node's place in the cluster, as its core last reported it. */
export interface RoleState {
  role: string;
  term: number;
  leader: string | null;
  /** This incarnation does not know what earlier ones did in this term or before. */
  restoredTerm: number;
}

interface UpdatesParts<Op extends AnyOperation> {
  readonly self: Omit<Origin, 'request'>;
  readonly state: Readonly<RoleState>;
  readonly application: Application<Op, never>;
  readonly driver: CoreDriver;
  readonly peers: Peers;
  readonly requests: Requests;
  readonly rules: Pick<DriverRules, 'isOwnRequest'>;
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
  readonly reached: (milestone: string) => void;
}

/** The way of an operation into the log, through the leader if that is another node, and of its response back. */
export class Updates<Op extends AnyOperation> {
  readonly #parts: UpdatesParts<Op>;
  /** Commands that wait for the write in flight to complete, and then share the next one (group commit). */
  #proposals: Command<Op>[] = [];
  /** Each node's latest forwarded request that was accepted or rejected, so that delayed duplicates are ignored. */
  readonly #forwarded = new Map<string, Origin>();

  constructor(parts: UpdatesParts<Op>) {
    this.#parts = parts;
  }

  /** Passes the operation to the leader, unless it is a retry of one that was already applied here. */
  submit({ operation, session }: Submission<Op>, respond: Respond): void {
    const { self, application, requests, peers, clock, requestTimeoutMs, reached } = this.#parts;
    const { role, term, leader } = this.#parts.state;
    const call = session && { seq: session.seq, op: operation.op, term };
    const known = call && application.machine.answerTo?.(session.client, call);
    if (known !== undefined) {
      respond(this.#outcomeOf(known));
      return;
    }
    if (leader === null) {
      respond(notLeader(null));
      return;
    }
    const request = requests.nextNumber();
    const origin = { node: self.node, incarnation: self.incarnation, request };
    const command: Command<Op> = { origin, ...(session && { session }), operation };
    const waitMs = application.waitMsOf?.(operation) ?? 0;
    const dueMs = clock.monotonicMs() + waitMs + requestTimeoutMs;
    requests.add(request, { respond, dueMs, term });
    if (role === 'leader') {
      this.enqueue(command);
    } else {
      reached('request-forwarded');
      peers.sendRequest(leader, { kind: 'forward', term, command });
    }
  }

  receive(from: string, request: Forward | Refused): void {
    if (request.kind === 'forward') this.#takeForward(from, request);
    else if (this.#isOwn(request.origin))
      this.#parts.requests.respond(request.origin.request, notLeader(request.leader));
  }

  enqueue(command: Command<Op>): void {
    const { application, driver } = this.#parts;
    const earlier = application.overseer?.before?.(command.operation) ?? [];
    for (const operation of earlier) this.#proposals.push({ operation });
    this.#proposals.push(command);
    if (driver.storage.idle) this.proposeQueued();
  }

  proposeQueued(): void {
    if (this.#proposals.length === 0) return;
    const commands = this.#proposals;
    this.#proposals = [];
    this.#parts.driver.handle({ kind: 'propose', commands });
  }

  /** After a loss of leadership, commands that were not proposed yet definitely never will be. */
  refuseQueued(leader: string | null): void {
    for (const command of this.#proposals.splice(0)) this.refuse(command, leader);
  }

  /** Reports to its author that the command will never be in the log. */
  refuse({ origin, operation }: Command<unknown>, leader: string | null): void {
    const { application, requests, peers } = this.#parts;
    if (origin === undefined) application.overseer?.refused?.(operation as Op);
    else if (this.#isOwn(origin)) requests.respond(origin.request, notLeader(leader));
    else peers.sendRequest(origin.node, { kind: 'refused', origin, leader });
  }

  /** Every node applies every command, but only the one that took the request responds. */
  respond(origin: Origin, response: Response): void {
    if (this.#isOwn(origin)) this.#parts.requests.respond(origin.request, this.#outcomeOf(response));
  }

  /**
   * Logs a forwarded request at most once: a network duplicate is recognised by its number within this incarnation, and
   * by its term in a later one. A rejection is definite, so it is sent only if no copy was accepted.
   */
  #takeForward(from: string, { term, command }: Forward): void {
    const { state, driver, peers, reached } = this.#parts;
    const { origin } = command;
    if (origin === undefined || driver.stopped || !this.#isNewer(origin)) return;
    if (term <= state.restoredTerm) return;
    this.#forwarded.set(origin.node, origin);
    if (state.role === 'leader' && state.term === term) {
      this.enqueue(command as Command<Op>);
    } else {
      reached('forward-refused');
      peers.sendRequest(from, { kind: 'refused', origin, leader: state.leader });
    }
  }

  #isNewer(origin: Origin): boolean {
    const latest = this.#forwarded.get(origin.node);
    if (latest === undefined || origin.incarnation > latest.incarnation) return true;
    return origin.incarnation === latest.incarnation && origin.request > latest.request;
  }

  #isOwn(origin: Origin): boolean {
    return this.#parts.rules.isOwnRequest(origin, this.#parts.self);
  }

  #outcomeOf(response: Response): Outcome {
    return response.ok ? { ...response, index: this.#parts.application.machine.applied } : response;
  }
}
