import assert from "node:assert/strict";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output, failure } = createScriptRunner("analysis.rb");

test("a Ruby script finds its data, library and arguments in the usual places", async () => {
  const script = `
require "csv"
require_relative "helper"
at_exit { puts "the end" }
rows = CSV.read("readings.csv", headers: true, converters: :numeric)
puts "#{ENV["PLACE"]}: #{double(rows.sum { |row| row["value"] })}", ARGV.inspect, __FILE__ == $0
steps = Enumerator.new { |step| 2.times { |count| step << count } }
puts steps.next + steps.next, Integer("x", exception: false).inspect, DATA.read, Time.now.year
__END__
more data
`;
  const files = { "readings.csv": "day,value\n1,1.5\n2,2.75\n", "helper.rb": "def double(x) = 2 * x\n" };
  assert.equal(
    await output(script, { args: ["--level"], files }),
    'Łódź: 8.5\n["--level"]\ntrue\n1\nnil\nmore data\n2000\nthe end\n',
  );
});

test("a Ruby error shows only the script's lines", async () => {
  assert.equal(
    await failure('require "csv"\n\ndef read(text) = CSV.parse(text)\n\nputs read("a,\\"b").size\n'),
    `analysis.rb:3:in 'Object#read': Unclosed quoted field in line 1. (CSV::MalformedCSVError)
	from analysis.rb:5:in '<main>'
`,
  );
  assert.equal(
    await failure("puts [1, 2].frist\n"),
    `analysis.rb:1:in '<main>': undefined method 'frist' for an instance of Array (NoMethodError)

puts [1, 2].frist
           ^^^^^^
`,
  );
});
