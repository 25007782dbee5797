import { existsSync, readFileSync } from "node:fs";
import { availableIsolations } from "@quorate/sandbox/internal/node";

/** What decides whether bubblewrap can run on a machine. */
export type SandboxHost = {
  readonly works: boolean;
  readonly isInstalled: boolean;
  /** Ubuntu's default since 24.04. */
  readonly isRestrictedByAppArmor: boolean;
};

const APPARMOR_SETTING = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";

/** Says why programs run without bubblewrap, and how to change that. */
export async function describeWeakIsolation(
  host?: SandboxHost,
  setting = 'set "isolation" to "bubblewrap" in provider/provider.json',
): Promise<string> {
  const { works, isInstalled, isRestrictedByAppArmor } = host ?? (await inspectHost());
  const weak = "Programs run in a restricted process, which isolates them less than bubblewrap does.";
  if (works) return `${weak} To use bubblewrap, ${setting}.`;
  if (!isInstalled) return `${weak} Install bubblewrap (Linux only), then ${setting}.`;
  return isRestrictedByAppArmor
    ? `${weak} It's installed, but AppArmor restricts user namespaces here. Enable the profile ` +
        `bwrap-userns-restrict from the package apparmor-profiles, then ${setting}.`
    : `${weak} It's installed, but doesn't work here. Most containers forbid the user namespaces that it needs. ` +
        `Allow them, then ${setting}.`;
}

async function inspectHost(): Promise<SandboxHost> {
  return {
    works: (await availableIsolations()).includes("bubblewrap"),
    isInstalled: ["/usr/bin", "/bin", "/usr/local/bin"].some((folder) => existsSync(`${folder}/bwrap`)),
    isRestrictedByAppArmor: isEnabled(APPARMOR_SETTING),
  };
}

function isEnabled(setting: string): boolean {
  try {
    return readFileSync(setting, "utf8").trim() === "1";
  } catch {
    return false;
  }
}
