import { FatalError } from "@quorate/core";

/** What a unit of systemd starts, and as whom. */
export type ServiceUnit = {
  /** What people see in lists of services. */
  readonly description: string;
  /** Program and arguments, without the passphrase. */
  readonly command: readonly [string, ...string[]];
  /** File whose first line is the key's passphrase; absent where no key is needed. */
  readonly passphraseFile?: string | undefined;
  /** Folders that it writes to. */
  readonly folders: readonly string[];
  /** User that it runs as, for a unit of the system; absent for a unit of the user's own. */
  readonly uid?: number | undefined;
};

/**
 * Text of a unit that keeps a server running.
 *
 * @param service - What it starts.
 * @throws FatalError `USAGE_SERVICE` for a path that no unit can name.
 */
export function unitText({ description, command, passphraseFile, folders, uid }: ServiceUnit): string {
  const isSystem = uid !== undefined;
  const [program, ...parameters] = command;
  // Variables are put into parameters alone.
  const start = [word(program), ...parameters.map(commandWord)];
  if (passphraseFile !== undefined) {
    // Root reads the file, and shows it to this service alone.
    const readable = isSystem ? `"\${CREDENTIALS_DIRECTORY}/passphrase"` : commandWord(passphraseFile);
    start.push("--passphrase-file", readable);
  }
  const lines = [
    "[Unit]",
    `Description=${description}`,
    ...(isSystem
      ? [
          "Wants=network-online.target",
          "After=network-online.target",
          `RequiresMountsFor=${folders.map(word).join(" ")}`,
        ]
      : []),
    // It is tried again however long a node or a disk is away.
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    "Type=exec",
    `ExecStart=${start.join(" ")}`,
    "Restart=on-failure",
    "RestartSec=10",
    // Only the server is asked to end: it brings programs that run to theirs.
    "KillMode=mixed",
    "TimeoutStopSec=60",
    // A program that takes too much memory ends alone.
    "OOMPolicy=continue",
    // The journal rotates the log, and deletes its oldest part when it takes too much of the disk.
    "StandardOutput=journal",
    "SyslogIdentifier=%N",
    "UMask=0077",
    // What programs are kept apart by needs namespaces and mounts of its own, and their engine compiles code: those stay allowed.
    "NoNewPrivileges=yes",
    "LockPersonality=yes",
    "RestrictRealtime=yes",
    "RestrictSUIDSGID=yes",
    "RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK",
    "SystemCallArchitectures=native",
    ...(isSystem
      ? [
          `User=${uid}`,
          ...(passphraseFile === undefined ? [] : [`LoadCredential=passphrase:${specifiers(passphraseFile)}`]),
          "CapabilityBoundingSet=",
          "ProtectSystem=strict",
          `ReadWritePaths=${folders.map(word).join(" ")}`,
          "PrivateTmp=yes",
          "PrivateDevices=yes",
          "ProtectClock=yes",
          "ProtectControlGroups=yes",
          "ProtectHostname=yes",
          "ProtectKernelLogs=yes",
          "ProtectKernelModules=yes",
          "ProtectKernelTunables=yes",
        ]
      : []),
    "",
    "[Install]",
    `WantedBy=${isSystem ? "multi-user.target" : "default.target"}`,
  ];
  return `${lines.join("\n")}\n`;
}

/** A word of a setting, as systemd reads it back. */
function word(text: string): string {
  const plain = specifiers(text);
  return /^[\w./:@%=+-]+$/.test(plain) ? plain : `"${plain.replaceAll(/[\\"]/g, "\\$&")}"`;
}

/** A word of a command line, where systemd puts in variables too. */
function commandWord(text: string): string {
  return word(text).replaceAll("$", "$$$$");
}

function specifiers(text: string): string {
  // A line end would begin another setting.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  if (/[\u0000-\u001f\u007f]/.test(text))
    throw new FatalError(
      "USAGE_SERVICE",
      `${JSON.stringify(text)} contains a line break or another control character, which a service can't handle. Rename it.`,
    );
  return text.replaceAll("%", "%%");
}
