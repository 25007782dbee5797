// Loaded when a command needs them. An `import()` of the SDK itself would put all of it into one file, which every command would load.
export { findPrograms, PROGRAM_NAME, publishProgram, readProgram, signProgram } from "@quorate/sdk";
