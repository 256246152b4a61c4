import { clientsByProgram } from '../../../harness/config/client-program.ts';
import { systemFields } from '../../../harness/config/system-fields.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { LocatedYaml } from '../../../system-under-test/define/yaml/located-yaml.ts';
import { yamlSystem } from '../../../system-under-test/define/yaml/yaml-system.ts';

/** Creates a system from the text of a plug-in file. */
export const bound = (source: string, secrets: Readonly<Record<string, string>> = {}): System =>
  yamlSystem(LocatedYaml.parse(source, 'it.yaml'), {
    added: systemFields,
    folder: '/',
    secretOf: (name) => secrets[name],
    runSecret: 'generated',
    clientsOf: (program) => clientsByProgram(program) as never,
    textOf: (path) => `content of ${path}`,
  });

/** The first three lines of every test file, so that the rest starts on line 4. */
export const head = 'name: it\nsummary: a system\noperations:\n';
