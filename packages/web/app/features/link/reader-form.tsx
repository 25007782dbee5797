import { type ReactNode, useState } from "react";
import { useTask } from "../../lib/use-task.ts";
import { type ChosenTable, readChosenTable, TableChoice } from "../../parts/table-choice.tsx";
import { Button, ErrorNote, TextField } from "../../ui/index.ts";

/** What a reader knows from elsewhere. */
export type ReaderInput = {
  readonly id: string;
  /** When the link was public, in Unix seconds. */
  readonly notBefore: number | undefined;
  readonly table: Uint8Array | undefined;
  readonly encoding: string | undefined;
};

/** Takes what no link can supply: when it was published, and the original table. */
export default function ReaderForm({
  isDraw,
  onCompare,
}: {
  readonly isDraw: boolean;
  readonly onCompare: (input: ReaderInput) => void;
}): ReactNode {
  const [time, setTime] = useState("");
  const [chosen, setChosen] = useState<ChosenTable>();
  const { run, error } = useTask();
  const isTime = /^(2\d{3}-|$)/.test(time);

  const compare = async (): Promise<void> => {
    const table = await readChosenTable(chosen);
    onCompare({ id: crypto.randomUUID(), notBefore: time === "" ? undefined : Date.parse(time) / 1_000, ...table });
  };

  return (
    <div className="stack">
      {isDraw && (
        <TextField
          label="When was this link published?"
          hint="In your local time. Take it from the post or message that first had the link."
          type="datetime-local"
          value={time}
          error={isTime ? undefined : "Check the year."}
          onChange={setTime}
        />
      )}
      <TableChoice chosen={chosen} onChange={setChosen} />
      {error !== undefined && <ErrorNote error={error} />}
      <div className="row">
        <Button isDisabled={!isTime} onPress={() => void run(compare)}>
          Compare
        </Button>
      </div>
    </div>
  );
}
