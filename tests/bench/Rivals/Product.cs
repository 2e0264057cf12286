namespace Ham4Db.Bench.Rivals;

/// <summary>One column of a comparison.</summary>
/// <param name="Name">Its heading.</param>
/// <param name="Service">How a build of Ham4Db is started.</param>
/// <param name="Rival">Instead, a shell command in which {config} stands for the configuration file.</param>
internal sealed record Product(string Name, string[] Service, string? Rival = null)
{
    /// <summary>The build that is measured.</summary>
    public static Product Ours => new("Ham4Db", Contender.Service);

    /// <summary>Only this one gets agents, and only its figures can fail a benchmark.</summary>
    public bool IsOurs => Name == Ours.Name;

    /// <summary>Ours, then the earlier build of <c>--before</c> and the program of <c>--rival</c> if they are given.</summary>
    public static List<Product> From(string[] args)
    {
        List<Product> products = [Ours];
        if (BenchArguments.Find(args, "--before") is { } before)
        {
            products.Add(new("before", [before]));
        }
        if (BenchArguments.Find(args, "--rival") is { } rival)
        {
            products.Add(new("rival", [], rival));
        }
        return products;
    }
}
