import cmath, decimal, fractions, json, math, re, statistics, struct, unicodedata

values = [0.0, -0.0, 5e-324, 1e-7, 0.1, 0.7, -1.5, 123.456, 1e21, 1e308, math.inf, math.nan]
for name in "sin cos tan asin atan sinh tanh exp expm1 log log1p log2 sqrt cbrt erf gamma lgamma".split():
    for value in values:
        try:
            print(name, struct.pack(">d", getattr(math, name)(value)).hex())
        except (ValueError, OverflowError) as error:
            print(name, error)

print(struct.pack(">2d", math.inf - math.inf, math.inf * 0).hex(), math.fma(0.1, 10, -1), cmath.exp(1 + 2j))
print(sum(1 / n for n in range(1, 1000)), 3**500 // 7**90, statistics.stdev(values[:8]))
print(decimal.Decimal(2).sqrt(), fractions.Fraction(0.1).limit_denominator(999))

text = "Zoë Straße İstanbul 東京 👋"
print(text.upper(), text.casefold(), json.dumps(unicodedata.normalize("NFD", text)), re.findall(r"\w+", text))
print(hash(text), set(text), id(text))
