import { failure } from '../../contract/client-errors.ts';
import { defined } from '../../contract/defined.ts';
import type { Json } from '../../contract/json.ts';
import type { Clock } from '../../contract/world.ts';
import type { ApplicationContext, StateMachine } from '../../kit/service/application.ts';
import { type Command, type Origin, ok, type Position } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import type { Block, Transaction } from './chain/block.ts';
import { blockOf } from './chain/build.ts';
import type { Reached } from './milestones.ts';
import type { LedgerOperation, Seal } from './operation.ts';
import type { LedgerRules } from './rules.ts';

/** A transaction's position in the chain. */
type ChainPosition = readonly [height: number, index: number];

interface PendingTransaction {
  readonly transaction: Transaction;
  /** The requests that submitted it; a transaction may be submitted several times. */
  readonly origins: readonly Origin[];
}

interface LedgerSnapshot extends LogState {
  readonly height: number;
  readonly head: string;
  readonly balances: readonly (readonly [string, number])[];
  readonly places: readonly (readonly [string, ChainPosition])[];
  readonly waiting: readonly PendingTransaction[];
}

export interface MachineParts extends Pick<ApplicationContext<LedgerOperation>, 'answered'> {
  readonly first: Block;
  readonly rules: LedgerRules;
  readonly clock: Clock;
  readonly reached: Reached;
  /** Receives each block that the log produces. */
  readonly onBlock: (block: Block) => void;
  /** Calls back once the block at this height is certified. */
  readonly whenCertified: (height: number, callback: () => void) => void;
}

/** Turns the log into blocks. They depend only on the log, so all nodes produce the same ones. */
export class LedgerMachine extends LoggedMachine implements StateMachine<LedgerOperation, string> {
  readonly #parts: MachineParts;
  #height = 0;
  #head: string;
  #balances: Map<string, number>;
  #places = new Map<string, ChainPosition>();
  #waiting: readonly PendingTransaction[] = [];

  constructor(parts: MachineParts) {
    super();
    this.#parts = parts;
    this.#head = parts.first.hash;
    this.#balances = new Map(parts.first.transactions.map(({ to, amount }) => [to, amount]));
  }

  get height(): number {
    return this.#height;
  }

  get hasPending(): boolean {
    return this.#waiting.length > 0;
  }

  /** Returns an account's balance and the height at which it is valid. */
  read(account: string): Json {
    return { balance: this.#balances.get(account) ?? 0, height: this.#height };
  }

  apply({ index }: Position, { origin, operation }: Command<LedgerOperation>): void {
    this.advance(index);
    if (operation.op === 'submit') this.#submit(operation.transaction, origin);
    else this.#seal(operation);
    this.note(operation, this.#head);
  }

  snapshot(): LedgerSnapshot {
    return {
      applied: this.applied,
      digest: this.digest,
      height: this.#height,
      head: this.#head,
      balances: [...this.#balances],
      places: [...this.#places],
      waiting: this.#waiting,
    };
  }

  restore({ applied, digest, height, head, balances, places, waiting }: LedgerSnapshot): void {
    this.resume({ applied, digest });
    this.#height = height;
    this.#head = head;
    this.#balances = new Map(balances);
    this.#places = new Map(places);
    this.#waiting = waiting;
  }

  /** Computes the next block from the pending transactions, and which ones it rejects, without changing any state. */
  next({ proposer, timestampMs }: Omit<Seal, 'op'>): Draft {
    const { rules, clock } = this.#parts;
    const balances = new Map<string, number>();
    const balanceOf = (account: string): number => balances.get(account) ?? this.#balances.get(account) ?? 0;
    const taken: PendingTransaction[] = [];
    const refused: PendingTransaction[] = [];
    for (const waiting of this.#waiting) {
      const { from, to, amount } = waiting.transaction;
      const payer = from ?? '';
      const clocks = { blockMs: timestampMs, ownMs: clock.wallMs() };
      if (!rules.isValid(waiting.transaction, balanceOf(payer), clocks)) {
        refused.push(waiting);
        continue;
      }
      taken.push(waiting);
      balances.set(payer, balanceOf(payer) - amount);
      balances.set(to, balanceOf(to) + amount);
    }
    const header = { height: this.#height + 1, previous: this.#head, proposer, timestampMs };
    const transactions = taken.map(({ transaction }) => transaction);
    return { block: blockOf(header, transactions, rules), balances, taken, refused };
  }

  #submit(transaction: Transaction, origin: Origin | undefined): void {
    const { rules, reached } = this.#parts;
    const place = this.#places.get(transaction.id);
    const earlier = this.#waiting.find((waiting) => waiting.transaction.id === transaction.id);
    const submission = { transaction, origins: origin === undefined ? [] : [origin] };
    if (!rules.isRepeated(place !== undefined || earlier !== undefined)) {
      this.#waiting = [...this.#waiting, submission];
    } else if (place !== undefined) {
      reached('transaction-repeated');
      this.#respond(submission, place);
    } else {
      const both = {
        ...submission,
        origins: [
          ...defined(earlier, 'a repeated transaction is in a block or waiting').origins,
          ...submission.origins,
        ],
      };
      this.#waiting = this.#waiting.map((waiting) => (waiting === earlier ? both : waiting));
    }
  }

  #seal(seal: Seal): void {
    const { block, balances, taken, refused } = this.next(seal);
    this.#waiting = [];
    for (const { origins } of refused) for (const origin of origins) this.#parts.answered(origin, insufficientFunds);
    if (taken.length === 0) return;
    for (const [account, balance] of balances) this.#balances.set(account, balance);
    this.#height = block.height;
    this.#head = block.hash;
    this.#parts.onBlock(block);
    for (const [index, waiting] of taken.entries()) {
      const place = [block.height, index] as const;
      this.#places.set(waiting.transaction.id, place);
      this.#respond(waiting, place);
    }
  }

  #respond({ origins }: PendingTransaction, [height, index]: ChainPosition): void {
    const { answered, whenCertified } = this.#parts;
    for (const origin of origins) whenCertified(height, () => answered(origin, ok({ height, index })));
  }
}

export interface Draft {
  readonly block: Block;
  /** Only the balances that change. */
  readonly balances: ReadonlyMap<string, number>;
  readonly taken: readonly PendingTransaction[];
  readonly refused: readonly PendingTransaction[];
}

const insufficientFunds = failure('insufficient-funds', "the account's balance is less than the amount");
