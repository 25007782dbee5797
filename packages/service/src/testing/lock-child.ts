import { openDatabase } from "../database/open.ts";

// Opens a state database, prints the outcome, and holds it until killed.
try {
  openDatabase(process.argv[2] as string);
  process.stdout.write("opened\n");
  setInterval(() => {}, 1000);
} catch (error) {
  process.stdout.write(`${(error as { code?: string }).code}\n`);
}
