namespace Ham4Db.Simulator.Scenarios;

/// <summary>The draws that make a scenario.</summary>
internal sealed class Dice(int seed)
{
    // The complement keeps these draws apart from those of the scheduler.
    private readonly Random _random = new(~seed);

    public int Below(int limit) => _random.Next(limit);

    public int Between(int least, int most) => _random.Next(least, most + 1);

    public bool Chance(int percent) => Below(100) < percent;

    public T OneOf<T>(params T[] choices) => choices[Below(choices.Length)];

    public T Of<T>(params (int Weight, T Value)[] choices)
    {
        var rest = Below(choices.Sum(choice => choice.Weight));
        return choices.First(choice => (rest -= choice.Weight) < 0).Value;
    }
}
