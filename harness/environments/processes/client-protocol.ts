/** The IPC messages between the harness and a client process. */

import type { SavedSecrets } from '../../../system-under-test/contract/start-steps.ts';
import type { AddressBook } from '../../client/address-book.ts';
import type { Address } from '../../client/http-transport.ts';
import type { Attempt, Outcome } from '../../client/performer.ts';
import type { SystemReference } from '../../config/systems.ts';

export interface ClientProcessConfig {
  readonly system: SystemReference;
  readonly nodes: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
}

export interface ClientProcessRequest {
  readonly id: number;
  readonly attempt: Attempt;
  /** The current client address of each running node. */
  readonly addresses: Readonly<Record<string, Address>>;
  readonly addressBook: AddressBook;
  readonly secrets?: SavedSecrets['saved'] | undefined;
}

export interface ClientProcessResponse {
  readonly id: number;
  readonly outcome: Outcome;
}
