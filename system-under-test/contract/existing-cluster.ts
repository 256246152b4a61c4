/** Clusters that are described elsewhere: in a Compose file, or as programs on hosts. */

/**
 * A Compose project, for `--environment compose`. faultline starts a copy with its own data, unless `join` is set. Each
 * option of the system is available to the Compose file as the variable `FAULTLINE_OPTION_NAME`.
 */
export interface ComposeProject {
  /** The Compose file, or several that override each other. Without it, `project` must be running. */
  readonly file?: string | readonly string[] | undefined;
  /** The project's name. Default: the name that Compose derives from the file. */
  readonly project?: string | undefined;
  /** Tests the project's own containers if it is running from `file`. They get faults, and keep the clients' data. */
  readonly join?: boolean | undefined;
  /** The paths, volumes, networks, containers and host ports that a copy uses as the files say, instead of getting its own. */
  readonly share?: readonly (string | number)[] | undefined;
  /** The profiles to enable. */
  readonly profiles?: readonly string[] | undefined;
  /** The services that become nodes. Others are never harmed. Default: all that keep running. */
  readonly services?: readonly string[] | undefined;
  /** The service or role that clients connect to. Needed if there are several roles. */
  readonly clientsUse?: string | undefined;
  /** The port inside its containers, or one for each service. Needed unless they publish exactly one. */
  readonly port?: number | Readonly<Record<string, number>> | undefined;
  /** For disk faults: the data directory inside the containers, or one for each service. Default: a container's only volume. */
  readonly directory?: string | Readonly<Record<string, string>> | undefined;
  /** Gives keys a prefix of the run in a copy too. Set it if the services keep data outside the project. */
  readonly prefixKeys?: boolean | undefined;
  /** How long the project may take to become ready, in seconds. Default: 60. */
  readonly readyWithinSeconds?: number | undefined;
}

/** One host that runs a node. */
export interface SshHost {
  /** The destination for `ssh`: a name from your SSH configuration, or `user@host`. */
  readonly ssh: string;
  /** The host name or IP address at which clients reach the node. Default: the one that `ssh` connects to. */
  readonly address?: string | undefined;
}

/** Linux hosts that run the nodes `n1`, `n2` and so on, for `--environment ssh`. Give one of `unit`, `process` and `container`. */
export interface SshHosts {
  /** A string is short for `{ ssh: STRING }`. */
  readonly hosts: readonly (string | SshHost)[];
  /** The port that clients connect to. */
  readonly port: number;
  /** The systemd unit of the node. */
  readonly unit?: string | undefined;
  /** The exact name of the node's process, which must be unique on the host. */
  readonly process?: string | undefined;
  /** The name of the node's Docker container. */
  readonly container?: string | undefined;
  /** With `process`: the program and arguments that restart it. Default: its present command line. */
  readonly start?: readonly string[] | undefined;
  /** A log file on the host. Default: the unit's journal, or the container's output. */
  readonly log?: string | undefined;
  /** An SSH configuration file to use instead of your own. */
  readonly config?: string | undefined;
  /** Allows clock faults, which set the clock of the whole host. */
  readonly allowClockChanges?: boolean | undefined;
  /** How long the nodes may take to become ready, in seconds. Default: 60. */
  readonly readyWithinSeconds?: number | undefined;
}

/** `folder` is the absolute directory that relative paths refer to. Default: the working directory. */
export type InFolder<T> = T & { readonly folder?: string };
