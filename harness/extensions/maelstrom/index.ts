/** Tests nodes that speak Maelstrom's protocol on their standard input and output. */
import type { Extension } from '../extension.ts';
import { maelstromPrefix } from './settings.ts';
import { commandIn, maelstromSystem } from './system.ts';

export const maelstrom: Extension = {
  commands: [
    {
      group: 'Other tests',
      usage: 'maelstrom <action>',
      summary: "test: run a Maelstrom node, with Maelstrom's flags and exit codes; serve: browse the results",
      examples: [
        'maelstrom test -w broadcast --bin ./node --node-count 5 --time-limit 20 --nemesis partition',
        'maelstrom test -w echo --bin ./node -- --flag-of-the-node',
        'maelstrom serve',
      ],
      hasVerdict: true,
      load: async () => (await import('./cli/maelstrom.ts')).maelstrom,
      ownSyntax: {
        hasVerdict: ([action]) => action === 'test',
        run: async (words) => (await import('./cli/maelstrom.ts')).runMaelstrom(words),
      },
    },
  ],
  stdioSystems: {
    prefix: maelstromPrefix,
    commandIn,
    systemNamed: maelstromSystem,
    network: async () => (await import('./environment/network.ts')).network,
  },
  modelFor: async (file, args) => (await import('./cli/inferred-model.ts')).inferredModel(file, args),
  tidyStore: async (store) => (await import('./cli/store-links.ts')).removeBrokenMaelstromLinks(store),
};
