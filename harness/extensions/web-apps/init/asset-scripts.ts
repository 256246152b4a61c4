/** Distinguishes the scripts of package.json that build or serve assets from those that start the application. */
import { engineOf } from './findings.ts';
import type { Project } from './project.ts';

const otherLanguage =
  /^(artisan|composer\.json|Gemfile|config\.ru|pyproject\.toml|requirements\.txt|Pipfile|go\.mod|mix\.exs|Cargo\.toml|pom\.xml|build\.gradle(\.kts)?|[^/]+\.csproj|([^/]+\/)?(manage\.py|index\.php))$/;
/** Their bundler also runs the server's code. */
const fullStack = /^(next|nuxt|astro|@sveltejs\/kit|@remix-run\/dev|@react-router\/dev|@(tanstack|solidjs)\/.*start)$/;
const server =
  /^(express|fastify|koa|hono|knex|sequelize|typeorm|drizzle-orm|prisma|@(nestjs|hapi|adonisjs|prisma)\/.*)$/;
const assetTool =
  /(^|[\s"'/])(vite|webpack(-dev-server)?|rollup|esbuild|parcel|rspack|rsbuild|mix|encore|gulp|grunt|tailwindcss|postcss|(node-)?sass|lessc|tsc|tsup|babel|browser-sync|live-server|http-server|(react|wp)-scripts|vue-cli-service|ng|storybook)(?=$|[\s"'.])/;
const runtime = /(^|[\s"'])(node|nodemon|tsx|ts-node(-dev)?|babel-node|nest|pm2(-runtime)?|deno|bun(?! run)|fastify) /;

/** The file that shows that the server is written in another language, if it is. */
export function otherServer(project: Project, dependencies: readonly string[]): string | undefined {
  const hasServer = dependencies.some((name) => server.test(name) || engineOf(name) !== undefined);
  return hasServer ? undefined : project.find(otherLanguage)[0];
}

/** `texts` are a script and those that it runs. */
export function buildsOnlyAssets(texts: readonly string[], dependencies: readonly string[]): boolean {
  if (dependencies.some((name) => fullStack.test(name))) return false;
  const commands = texts.flatMap((text) => text.split(/[&;|"']+/));
  const isAsset = (command: string): boolean => assetTool.test(command);
  return commands.some(isAsset) && !commands.some((command) => runtime.test(command) && !isAsset(command));
}
