import type { OwnFault } from '../../nemesis/parse-nemesis.ts';
import type { DefinedFault } from './fault-definition.ts';

/**
 * Returns the internal representation behind the opaque public type. It is not next to `defineFault`, whose
 * declarations the package ships.
 */
export const faultIn = (defined: DefinedFault): OwnFault => defined as unknown as OwnFault;
