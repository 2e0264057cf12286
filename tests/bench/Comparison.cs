namespace Ham4Db.Bench;

/// <summary>Figures of several products, printed side by side as medians and ranges.</summary>
internal sealed class Comparison(IReadOnlyList<string> products)
{
    private const int Width = 32;

    private readonly List<(string Product, string Name, double Value)> _figures = [];

    public void Add(string product, Dictionary<string, double> figures) =>
        _figures.AddRange(figures.Select(figure => (product, figure.Key, figure.Value)));

    /// <summary>The last column divides the first product's median by each other one's.</summary>
    public void Print(string title)
    {
        var headings = string.Concat(products.Select(product => product.PadRight(Width)));
        Console.WriteLine($"{title, -40}{headings}{(products.Count > 1 ? "ratios" : "")}");
        foreach (var row in _figures.GroupBy(figure => figure.Name))
        {
            var columns = products
                .Select(product => Statistics.Of(row.Where(f => f.Product == product).Select(f => f.Value)))
                .ToList();
            var cells = string.Concat(columns.Select(column => Cell(column).PadRight(Width)));
            var ratios = columns.Skip(1).Where(c => c.Median > 0).Select(c => $"{columns[0].Median / c.Median:F2}");
            Console.WriteLine($"  {row.Key, -38}{cells}{string.Join(' ', ratios)}");
        }
    }

    private static string Cell(Statistics figures) =>
        figures.Count == 0 ? "" : $"{figures.Median:F0} ({figures.Min:F0} to {figures.Max:F0}; {figures.Count})";
}
