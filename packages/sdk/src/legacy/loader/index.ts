// The loader of calls without `project`. It guesses file names and interpreters as releases did, because their hashes
// are published. `load/` reaches it only through this file, which needs Node.js.
export { adviseProject, findMissingFile } from "./advise-project.ts";
export { renameFiles } from "./file-names.ts";
export { loadCustom } from "./load-custom.ts";
export { packageFiles } from "./package-files.ts";
