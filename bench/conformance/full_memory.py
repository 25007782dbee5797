blocks = []
try:
    while True:
        blocks.append(bytearray(2**24))
except MemoryError:
    print(len(blocks))
