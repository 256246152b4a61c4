/** The user's consent to run without a guard. */
import { UsageError } from '../../../support/errors.ts';
import { setting } from '../../../support/settings.ts';
import { platformObstacle } from '../../tracer/build.ts';

export const consent = 'FAULTLINE_ALLOW_OUTSIDE=all';

/** @throws UsageError */
export function isOutsideAllowed(): boolean {
  const value = process.env.FAULTLINE_ALLOW_OUTSIDE ?? '';
  if (value === '' || value === 'all') return value === 'all';
  throw new UsageError(
    `FAULTLINE_ALLOW_OUTSIDE: expected 'all', found '${value}'; to allow one server, declare it as a role with 'address'`,
  );
}

/** The refusal of a run that has neither the overlay view nor the tracer. */
export function unguardedFiles(whyNoView: string, whyNoTracer: string): UsageError {
  const why =
    whyNoView === whyNoTracer
      ? `, because ${whyNoView}`
      : `: there is no private view, because ${whyNoView}, and no tracer, because ${whyNoTracer}`;
  const compiler =
    platformObstacle() === undefined ? 'Install a C compiler (apt-get install gcc libc6-dev), or install' : 'Install';
  return new UsageError(
    `nothing can keep the nodes from changing your files outside the project and in node_modules${why}. ${compiler} Docker and use ${setting('environment', 'docker')}. To accept the risk, set ${consent}`,
  );
}
