import { copyOf, refusing } from '../builtins/copies.ts';
import type { SimulatedProcess } from '../simulated-process.ts';

export function sqliteModuleOf(
  node: SimulatedProcess,
  _builtin: (name: string) => unknown,
  real: { DatabaseSync: new (...args: unknown[]) => object },
): object {
  class DatabaseSync extends real.DatabaseSync {
    constructor(...args: unknown[]) {
      if (args[0] !== ':memory:') node.refuse('opens a database file with native code (sqlite.DatabaseSync)');
      super(...args);
    }
  }
  return copyOf(real, { DatabaseSync, backup: refusing(node, 'writes a file with native code (sqlite.backup)') });
}
