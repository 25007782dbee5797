import { basename, dirname, resolve } from "node:path";
import { Command } from "commander";
import { action } from "../framework/action.ts";

/** `quorate backup` and `quorate restore`: the whole state folder, keys and votes included. */
export function backupCommands(): Command[] {
  return [
    new Command("backup")
      .argument("<folder>", "new folder for the copy")
      .description("save a copy of your keys, jobs and settings")
      .action(
        action(async ({ home, output }, folder: string) => {
          const { backupState } = await import("@quorate/service/internal");
          const target = resolve(folder);
          const { files, createdAt } = await backupState(resolve(home), target);
          for (const file of Object.keys(files).filter((each) => basename(each) === "database.json"))
            output.warn(
              `The data of ${resolve(home, dirname(file))} is in PostgreSQL, which this backup doesn't include. ` +
                "Back up the database too, and a relay's bucket if it has one.",
            );
          const keys = await findOmittedKeys(home);
          if (keys !== undefined)
            output.warn(
              `This backup doesn't include the proving keys in ${keys}. ` +
                "Run quorate data-provider setup, which copies them into the state folder, and back up again.",
            );
          output.result({ folder: target, createdAt, files }, [
            `Copied ${Object.keys(files).length} files to ${target}.`,
            "Keep it as safe as the state folder. " +
              "Anyone who guesses a passphrase gets your money, programs, data and results.",
          ]);
        }),
      ),
    new Command("restore")
      .argument("<folder>", "folder made by quorate backup")
      .description("restore your keys, jobs and settings into a new state folder")
      .action(
        action(async ({ home, output }, folder: string) => {
          const { restoreState } = await import("@quorate/service/internal");
          const { files, createdAt } = await restoreState(resolve(folder), resolve(home));
          if (Object.keys(files).some((file) => basename(file) === "domain.db"))
            output.warn(
              "Anyone whom your data provider erased after this backup is back. " +
                "Run quorate data-provider erase --from FILE with your latest copy of erasures.json.",
            );
          output.result({ home: resolve(home), createdAt, files }, [
            `Restored ${Object.keys(files).length} files of ${createdAt} to ${resolve(home)}.`,
            "Don't run one agent on two machines, unless you moved its data to PostgreSQL before this backup. " +
              "If the backup is old, let the agent catch up with the chain first.",
          ]);
        }),
      ),
  ];
}

/** A data provider's settings may name proving keys outside the state folder. */
async function findOmittedKeys(home: string): Promise<string | undefined> {
  const { findOutsideKeys } = await import("../data-provider/proving-keys.ts");
  const { findDataProviderSettings } = await import("../data-provider/settings.ts");
  try {
    return findOutsideKeys(findDataProviderSettings(home)?.prover);
  } catch {
    // Damaged settings are no reason to fail a backup.
    return undefined;
  }
}
