import type { Program } from "@quorate/programs";
import { findPrograms } from "@quorate/sdk/internal";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { AddressName, useSession } from "../../connection/index.ts";
import { Button, ErrorNote, Note, TextField, Wait } from "../../ui/index.ts";

/** Finds programs that others published, by their name. */
export default function FindProgram({
  onTake,
}: {
  /** Gets the program, and the text of its signed file. */
  readonly onTake: (program: Program, file: string) => void;
}): ReactNode {
  const { relays } = useSession();
  const [name, setName] = useState("");
  const finding = useMutation({ mutationFn: () => findPrograms(relays, name.trim().toLowerCase()) });
  const found = finding.data;
  return (
    <div className="stack">
      <TextField
        label="Its name"
        hint="Several people can use the same name, so check the author."
        value={name}
        onChange={(next) => {
          setName(next);
          finding.reset();
        }}
      />
      <div className="row">
        <Button isDisabled={name.trim() === "" || finding.isPending} onPress={() => finding.mutate()}>
          Find
        </Button>
        {finding.isPending ? <Wait>Looking for it</Wait> : undefined}
      </div>
      {finding.error === null ? undefined : <ErrorNote error={finding.error} />}
      {found?.length === 0 ? (
        <Note>
          <p>Nobody has published a program of this name lately.</p>
        </Note>
      ) : undefined}
      {found === undefined || found.length === 0 ? undefined : (
        <ul className="stack-tight">
          {found.map((program) => (
            <li key={`${program.author} ${program.version} ${program.sha256}`} className="row">
              <span>
                {program.title} {program.version}, by <AddressName address={program.author} />
              </span>
              <Button isSmall onPress={() => onTake(program, program.file)}>
                Take it
              </Button>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
