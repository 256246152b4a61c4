/** The user's consent to run without a guard. */
import { UsageError } from '../../../support/errors.ts';

export const consent = 'FAULTLINE_ALLOW_OUTSIDE=all';

/** @throws UsageError */
export function isOutsideAllowed(): boolean {
  const value = process.env.FAULTLINE_ALLOW_OUTSIDE ?? '';
  if (value === '' || value === 'all') return value === 'all';
  throw new UsageError(
    `FAULTLINE_ALLOW_OUTSIDE: expected 'all', found '${value}'; to allow one server, declare it as a role with 'address'`,
  );
}
