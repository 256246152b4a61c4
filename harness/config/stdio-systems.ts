import type { StdioSystems } from '../extensions/extension.ts';
import { extensions } from '../extensions/index.ts';

/** The extension's systems that this name belongs to, if it is a prefix followed by a command. */
export const stdioSystemsOf = (name: string): StdioSystems | undefined =>
  extensions.find(({ stdioSystems }) => stdioSystems && name.startsWith(stdioSystems.prefix))?.stdioSystems;
