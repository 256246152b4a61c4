/** The optional capabilities. The core imports the files of this directory, but none of its subdirectories. */
import type { Extension } from './extension.ts';
import * as listed from './list.ts';

export const extensions: readonly Extension[] = Object.values(listed);
