/** Whether the application may connect to servers outside the system. */

import { consent, isOutsideAllowed } from '../../../../environments/local/guard/consent.ts';
import { buildTracer } from '../../../../environments/tracer/build.ts';
import { UsageError } from '../../../../support/errors.ts';

export class OutsideAccess {
  isBlocked = false;
  readonly #refused = new Set<string>();

  onRefused(address: string): void {
    this.#refused.add(address);
  }

  /** The addresses since the last call. */
  takeRefused(): string[] {
    const refused = [...this.#refused];
    this.#refused.clear();
    return refused;
  }

  /** Resolves to whether the processes must be replaced. @throws UsageError if they cannot be blocked */
  async setBlocked(isWanted: boolean, areLocal: boolean): Promise<boolean> {
    const isBlocked = isWanted && !isOutsideAllowed();
    if (isBlocked === this.isBlocked) return false;
    if (isBlocked && !areLocal) throw needsConsent('the application runs in containers');
    if (isBlocked) await buildTracer().catch(({ message }: Error) => Promise.reject(needsConsent(message)));
    this.isBlocked = isBlocked;
    return true;
  }
}

const needsConsent = (obstacle: string): UsageError =>
  new UsageError(
    `the replay would really make the outside calls that the tests mock, such as mails and payments, and they cannot be blocked, because ${obstacle}; give the application only mocks and test credentials, and set ${consent}`,
  );
