/** The optional capabilities. The core imports only this file and `extension.ts` from this directory. */
import type { Extension } from './extension.ts';
import * as listed from './list.ts';

export const extensions: readonly Extension[] = Object.values(listed);
