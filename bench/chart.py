"""Draws figures beside Docker: ratios for everyday.py, and seconds for shop.py."""
import html, math

ROW, MIDDLE, DOUBLING, WIDTH = 22, 470, 90, 860


def draw(rows, file):
    """rows: name, Panal's figure, Docker's figure, and their unit. The scale is logarithmic, so twice and half look alike."""
    rows = sorted(rows, key=lambda row: row[1] / row[2])
    height = ROW * len(rows) + 62
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" font-family="sans-serif" font-size="13">',
             f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>']

    def text(x, y, words, anchor="end", colour="#222"):
        parts.append(f'<text x="{x:.0f}" y="{y}" text-anchor="{anchor}" fill="{colour}">{html.escape(words)}</text>')

    for ratio in 0.25, 0.5, 1, 2:
        x = MIDDLE + DOUBLING * math.log2(ratio)
        parts.append(f'<path d="M{x:.0f} 30V{height - 26}" stroke="{"#222" if ratio == 1 else "#ddd"}"/>')
        text(x, height - 10, "Docker = 1" if ratio == 1 else f"{ratio:g}", "middle")
    for x, words, anchor in (MIDDLE - 10, "Panal needs less", "end"), (MIDDLE + 10, "Panal needs more", "start"), (WIDTH - 100, "Panal", "end"), (WIDTH - 10, "Docker", "end"):
        text(x, 20, words, anchor)
    for index, (name, ours, theirs, unit) in enumerate(rows):
        y, length = 34 + ROW * index, DOUBLING * max(-2.5, min(2, math.log2(ours / theirs)))
        parts.append(f'<rect x="{MIDDLE + min(length, 0):.0f}" y="{y}" width="{abs(length):.0f}" height="16" fill="{"#2f6db3" if length < 0 else "#c8551b"}"/>')
        text(235, y + 13, name)
        text(MIDDLE + (6 if length < 0 else -6), y + 13, f"{ours / theirs:.2f}", "start" if length < 0 else "end")
        for x, figure in (WIDTH - 100, ours), (WIDTH - 10, theirs):
            text(x, y + 13, f"{figure:.3g} {unit}", colour="#555")
    with open(file, "w") as out:
        out.write("\n".join(parts) + "\n</svg>\n")


def draw_seconds(rows, file):
    """rows: by name and limit, each engine's seconds. A dot is one round, and a stroke the limit."""
    lines = [(name, limit, engine, seconds) for (name, limit), engines in rows.items() for engine, seconds in engines.items()]
    most = 10 * math.ceil(max(max(limit, *seconds) for _, limit, _, seconds in lines) / 10)
    height, x = ROW * len(lines) + 62, lambda seconds: round(310 + (WIDTH - 400) * seconds / most)
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" font-family="sans-serif" font-size="13" fill="#222" text-anchor="end">',
             f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>',
             f'<text x="{x(0)}" y="20" text-anchor="start">a dot is one cut, a stroke the aim</text><text x="{WIDTH - 10}" y="20">longest</text>']
    for seconds in range(0, most + 1, 5 if most <= 50 else 20):
        parts.append(f'<path d="M{x(seconds)} 30V{height - 26}" stroke="#ddd"/><text x="{x(seconds)}" y="{height - 10}" text-anchor="middle">{seconds} s</text>')
    for index, (name, limit, engine, rounds) in enumerate(lines):
        y, colour = 42 + ROW * index, "#2f6db3" if engine == "Panal" else "#c8551b"
        parts.append(f'<text x="235" y="{y + 5}">{html.escape(name)}</text><text x="295" y="{y + 5}" fill="{colour}">{engine}</text>'
                     f'<path d="M{x(limit)} {y - 9}v18" stroke="#222" stroke-width="2"/><text x="{WIDTH - 10}" y="{y + 5}">{max(rounds):.1f} s</text>')
        parts += [f'<circle cx="{x(seconds)}" cy="{y}" r="5" fill="{colour}" opacity="0.5"/>' for seconds in rounds]
    with open(file, "w") as out:
        out.write("\n".join(parts) + "\n</svg>\n")
