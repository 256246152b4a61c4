import { variableOf } from './env-files.ts';
import { databasesOf, type Stack, type Variable } from './findings.ts';
import { list, mapping, type Project, string } from './project.ts';

/** Reads Compose files without Docker. Only their databases and variables matter: the application runs as processes. */
export function composeStacks(project: Project): Stack[] {
  return project.find(/^(\.?docker\/)?(docker-)?compose(\.[\w-]+)?\.ya?ml$/).map((from) => {
    const content = project.attempt(() => project.data(from));
    const services = Object.values(mapping(mapping(content).services)).map(mapping);
    if (content !== undefined && services.length === 0)
      project.notes.warnings.push(`${from}: expected a mapping 'services', found none`);
    // The environment of a third-party image configures that image, not the application.
    const own = services.filter(({ build, command, image }) => (build ?? command) && !isDatabase(image));
    return {
      databases: databasesOf(
        services.map(({ image }) => imageName(image)),
        from,
      ),
      variables: own.flatMap(({ environment }) => variablesOf(environment, from)),
    };
  });
}

const isDatabase = (image: unknown): boolean => databasesOf([imageName(image)], '').length > 0;

/** Without its registry, tag and digest. */
const imageName = (image: unknown): string | undefined =>
  string(image)
    ?.replaceAll(/\$\{\w+(?::?-([^}]*))?\}/g, '$1')
    .split('/')
    .at(-1)
    ?.split(/[:@]/)[0];

function variablesOf(environment: unknown, from: string): Variable[] {
  const pairs = list(environment).map((entry) => String(entry).split(/=(.*)/s));
  return [...pairs, ...Object.entries(mapping(environment))].map(([name, value]) =>
    variableOf(String(name), String(value ?? ''), from),
  );
}
